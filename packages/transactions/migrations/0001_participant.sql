-- Up Migration

-- The tables of a participant, in the schema of its service. The services of version 0.1 have created most of them in
-- their own migrations. IF NOT EXISTS takes no lock on such a table, and so waits for no prepared transaction.

-- What the participant remembers of each branch, so that a repeated message has one effect.
CREATE TABLE IF NOT EXISTS fence (
  gid uuid NOT NULL,
  branch smallint NOT NULL,
  state text NOT NULL CHECK (state IN ('applied', 'refused', 'cancelled', 'tried', 'confirmed')),
  code text,
  PRIMARY KEY (gid, branch)
);

-- The branches of defineHandler whose work is reserved (is_tried) or done. A row is deleted if its work is taken back.
CREATE TABLE branches (
  gid uuid NOT NULL,
  branch smallint NOT NULL,
  action text NOT NULL,
  payload jsonb NOT NULL,
  is_tried boolean NOT NULL,
  at timestamptz NOT NULL DEFAULT now(),
  PRIMARY KEY (gid, branch)
);
CREATE INDEX branches_tried ON branches (at) WHERE is_tried;

-- 3PC: the state of a branch besides its prepared transaction. The instance that writes the first row decides.
CREATE TABLE IF NOT EXISTS three_phase (
  gid uuid NOT NULL,
  branch smallint NOT NULL,
  state text NOT NULL CHECK (state IN ('pre-committed', 'committed', 'aborted')),
  at timestamptz NOT NULL DEFAULT now(),
  PRIMARY KEY (gid, branch)
);

-- The highest term of a coordinator that this service has heard of.
CREATE TABLE IF NOT EXISTS participant_term (
  only_row boolean PRIMARY KEY DEFAULT true CHECK (only_row),
  term bigint NOT NULL
);
INSERT INTO participant_term (term) SELECT 0 WHERE NOT EXISTS (SELECT FROM participant_term);

-- Only the recovery of prepared sets of version 0.1 reads these two.
CREATE TABLE IF NOT EXISTS set_decisions (
  gid uuid NOT NULL,
  branch smallint NOT NULL,
  abort text,
  PRIMARY KEY (gid, branch)
);
CREATE TABLE IF NOT EXISTS set_aliases (
  alias text PRIMARY KEY,
  name text NOT NULL,
  at timestamptz NOT NULL DEFAULT now()
);

-- A transaction is retired if its gid is below the horizon, and is not retained (docs/how-it-works/retention.md).
CREATE TABLE IF NOT EXISTS retention (
  only_row boolean PRIMARY KEY DEFAULT true CHECK (only_row),
  horizon uuid NOT NULL DEFAULT '00000000-0000-0000-0000-000000000000'
);
INSERT INTO retention (only_row) SELECT true WHERE NOT EXISTS (SELECT FROM retention);
CREATE TABLE IF NOT EXISTS retained (gid uuid PRIMARY KEY);

-- A statement calls this function after it has inserted a fence. A volatile function takes a new snapshot, so it sees
-- the horizon of every deletion that made room for the insert. Callers have another search path, hence the format.
DO $create$ BEGIN
  EXECUTE format($function$
    CREATE OR REPLACE FUNCTION require_unretired(asked uuid) RETURNS boolean LANGUAGE plpgsql VOLATILE AS $$
    BEGIN
      PERFORM FROM %1$I.retention WHERE asked < horizon AND NOT EXISTS (SELECT FROM %1$I.retained WHERE gid = asked);
      IF FOUND THEN
        RAISE EXCEPTION 'The transaction %% has ended, and its records were deleted', asked USING ERRCODE = 'TR001';
      END IF;
      RETURN true;
    END $$
  $function$, current_schema());
END $create$;
