-- Up Migration

-- Added to the first term of each epoch. It is 0, unless this database started empty beside participants that knew
-- terms of a later epoch.
ALTER TABLE coordinator.leadership ADD COLUMN term_offset bigint NOT NULL DEFAULT 0;
