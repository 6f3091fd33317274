-- Up Migration

-- A transaction is retired if its gid is below the horizon, and is not retained (docs/how-it-works/retention.md).
CREATE TABLE orders.retention (
  only_row boolean PRIMARY KEY DEFAULT true CHECK (only_row),
  horizon uuid NOT NULL DEFAULT '00000000-0000-0000-0000-000000000000',
  -- No new order may have an id up to this one.
  last_closed_id uuid
);
INSERT INTO orders.retention DEFAULT VALUES;

CREATE TABLE orders.retained (gid uuid PRIMARY KEY);

-- Inserts of orders share an advisory lock until they commit. So after close_ids, every order with a closed id is visible.
CREATE FUNCTION orders.require_open_ids(ids uuid[]) RETURNS boolean LANGUAGE plpgsql VOLATILE AS $$
BEGIN
  PERFORM pg_advisory_xact_lock_shared(7415001);
  PERFORM FROM orders.retention WHERE last_closed_id >= ANY (ids);
  IF FOUND THEN
    RAISE EXCEPTION 'The id of a new order is older than the retention' USING ERRCODE = 'TR001';
  END IF;
  RETURN true;
END $$;

-- New orders queue behind the request for the lock, so it gives up soon.
CREATE FUNCTION orders.close_ids(last_id uuid) RETURNS void LANGUAGE plpgsql VOLATILE SET lock_timeout = '500ms' AS $$
BEGIN
  IF EXISTS (SELECT FROM orders.retention WHERE last_closed_id >= last_id) THEN
    RETURN;
  END IF;
  PERFORM pg_advisory_xact_lock(7415001);
  UPDATE orders.retention SET last_closed_id = greatest(last_closed_id, last_id);
END $$;
