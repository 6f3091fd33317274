-- Up Migration

-- A transaction is retired if its gid is below the horizon, and is not retained (docs/how-it-works/retention.md).
CREATE TABLE coordinator.retention (
  only_row boolean PRIMARY KEY DEFAULT true CHECK (only_row),
  horizon uuid NOT NULL DEFAULT '00000000-0000-0000-0000-000000000000'
);
INSERT INTO coordinator.retention DEFAULT VALUES;

CREATE TABLE coordinator.retained (gid uuid PRIMARY KEY);
