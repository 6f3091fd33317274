-- Up Migration

-- The transactions that this service has begun. The id is the gid. Rows are never deleted.
CREATE TABLE intents (
  id uuid PRIMARY KEY,
  owner text NOT NULL,
  idempotency_key text NOT NULL,
  -- json instead of jsonb, which cannot store U+0000.
  input json NOT NULL,
  protocol text NOT NULL,
  -- Stored, so that a later version of the service resumes the transaction with the same branches.
  branches json NOT NULL,
  -- The participant of each branch.
  participants text[] NOT NULL,
  -- Written by the last branch. So it stays true to the other branches after a repair.
  is_applied boolean NOT NULL DEFAULT false,
  -- Whether the transaction has ended. code is the reason of a rejection.
  is_ended boolean NOT NULL DEFAULT false,
  code text,
  status text NOT NULL GENERATED ALWAYS AS (
    CASE WHEN NOT is_ended THEN 'PENDING' WHEN is_applied AND code IS NULL THEN 'CONFIRMED' ELSE 'REJECTED' END
  ) STORED,
  created_at timestamptz NOT NULL DEFAULT now(),
  UNIQUE (owner, idempotency_key)
);
CREATE INDEX intents_pending ON intents (id) WHERE status = 'PENDING';

-- No new intent may have an id up to this one (docs/how-it-works/retention.md).
CREATE TABLE closed_ids (
  only_row boolean PRIMARY KEY DEFAULT true CHECK (only_row),
  last_id uuid NOT NULL DEFAULT '00000000-0000-0000-0000-000000000000'
);
INSERT INTO closed_ids DEFAULT VALUES;

-- Inserts share an advisory lock until they commit. So after close_ids, every intent with a closed id is visible.
CREATE FUNCTION require_open_id(id uuid) RETURNS boolean LANGUAGE plpgsql VOLATILE SET search_path FROM CURRENT AS $$
BEGIN
  PERFORM pg_advisory_xact_lock_shared(7415003);
  PERFORM FROM closed_ids WHERE last_id >= id;
  IF FOUND THEN
    RAISE EXCEPTION 'The id of a new intent is older than the retention' USING ERRCODE = 'TR001';
  END IF;
  RETURN true;
END $$;

-- New intents queue behind the request for the lock, so it gives up soon.
CREATE FUNCTION close_ids(id uuid) RETURNS void LANGUAGE plpgsql VOLATILE
SET search_path FROM CURRENT SET lock_timeout = '500ms' AS $$
BEGIN
  IF EXISTS (SELECT FROM closed_ids WHERE last_id >= id) THEN
    RETURN;
  END IF;
  PERFORM pg_advisory_xact_lock(7415003);
  UPDATE closed_ids SET last_id = greatest(last_id, id);
END $$;
