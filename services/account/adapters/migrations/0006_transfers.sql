-- Up Migration

-- The id is the gid of the transfer's transaction. There are no foreign keys: they would wait for locked accounts.
CREATE TABLE account.transfers (
  id uuid PRIMARY KEY,
  from_account_id uuid NOT NULL,
  to_account_id uuid NOT NULL,
  amount_minor bigint NOT NULL CHECK (amount_minor > 0),
  idempotency_key text NOT NULL,
  asked_protocol text NOT NULL,
  protocol text NOT NULL,
  -- Written by the deposit, together with the receiver's balance. So it stays true to the money after a repair.
  is_credited boolean NOT NULL DEFAULT false,
  -- Whether the transaction has ended. code is the reason of a rejection.
  is_ended boolean NOT NULL DEFAULT false,
  code text,
  status text NOT NULL GENERATED ALWAYS AS (
    CASE WHEN NOT is_ended THEN 'PENDING' WHEN is_credited AND code IS NULL THEN 'CONFIRMED' ELSE 'REJECTED' END
  ) STORED,
  created_at timestamptz NOT NULL DEFAULT now(),
  UNIQUE (from_account_id, idempotency_key)
);
CREATE INDEX transfers_pending ON account.transfers (id) WHERE status = 'PENDING';

-- No new transfer may have an id up to this one (docs/how-it-works/retention.md).
CREATE TABLE account.closed_ids (
  only_row boolean PRIMARY KEY DEFAULT true CHECK (only_row),
  last_id uuid NOT NULL DEFAULT '00000000-0000-0000-0000-000000000000'
);
INSERT INTO account.closed_ids DEFAULT VALUES;

-- Inserts share an advisory lock until they commit. So after close_ids, every transfer with a closed id is visible.
CREATE FUNCTION account.require_open_id(id uuid) RETURNS boolean LANGUAGE plpgsql VOLATILE AS $$
BEGIN
  PERFORM pg_advisory_xact_lock_shared(7415002);
  PERFORM FROM account.closed_ids WHERE last_id >= id;
  IF FOUND THEN
    RAISE EXCEPTION 'The id of a new transfer is older than the retention' USING ERRCODE = 'TR001';
  END IF;
  RETURN true;
END $$;

-- New transfers queue behind the request for the lock, so it gives up soon.
CREATE FUNCTION account.close_ids(id uuid) RETURNS void LANGUAGE plpgsql VOLATILE SET lock_timeout = '500ms' AS $$
BEGIN
  IF EXISTS (SELECT FROM account.closed_ids WHERE last_id >= id) THEN
    RETURN;
  END IF;
  PERFORM pg_advisory_xact_lock(7415002);
  UPDATE account.closed_ids SET last_id = greatest(last_id, id);
END $$;
