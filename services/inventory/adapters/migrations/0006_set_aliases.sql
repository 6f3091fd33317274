-- Up Migration

-- 2PC: full names of the prepared transactions that have too many branches for PostgreSQL's 199 bytes.
CREATE TABLE inventory.set_aliases (
  alias text PRIMARY KEY,
  name text NOT NULL,
  at timestamptz NOT NULL DEFAULT now()
);
