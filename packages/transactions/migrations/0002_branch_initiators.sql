-- Up Migration

-- The transactions of added services that have a branch here. `verify` expects no order or transfer for them, also after
-- their service is removed. Rows are only ever added.
CREATE TABLE branch_initiators (
  gid uuid PRIMARY KEY,
  service text NOT NULL
);
