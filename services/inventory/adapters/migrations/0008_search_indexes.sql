-- Up Migration

-- 0009_search_indexes.sql replaces this migration. The file stays, because existing databases have recorded its name.
