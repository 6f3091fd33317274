-- Up Migration

-- A transaction is retired if its gid is below the horizon, and is not retained (docs/how-it-works/retention.md).
CREATE TABLE account.retention (
  only_row boolean PRIMARY KEY DEFAULT true CHECK (only_row),
  horizon uuid NOT NULL DEFAULT '00000000-0000-0000-0000-000000000000'
);
INSERT INTO account.retention DEFAULT VALUES;

CREATE TABLE account.retained (gid uuid PRIMARY KEY);

-- A statement calls this function after it has inserted a fence. A volatile function takes a new snapshot, so it sees
-- the horizon of every deletion that made room for the insert. It is no trigger, because the creation of one would wait
-- for the prepared transactions of a crashed shop.
CREATE FUNCTION account.require_unretired(asked uuid) RETURNS boolean LANGUAGE plpgsql VOLATILE AS $$
BEGIN
  PERFORM FROM account.retention WHERE asked < horizon AND NOT EXISTS (SELECT FROM account.retained WHERE gid = asked);
  IF FOUND THEN
    RAISE EXCEPTION 'The transaction % has ended, and its records were deleted', asked USING ERRCODE = 'TR001';
  END IF;
  RETURN true;
END $$;
