-- Up Migration

-- Creates the indexes for lists and searches that are missing (docs/how-it-works/search.md). The queries give the same results without them.
-- No index contains the stock, so orders do not change them.
CREATE OR REPLACE FUNCTION inventory.create_search_indexes() RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  -- CREATE INDEX locks the table even if the index exists.
  IF to_regclass('inventory.products_in_order') IS NULL THEN
    CREATE INDEX products_in_order ON inventory.products (sku COLLATE "C");
  END IF;
  IF to_regclass('inventory.products_by_characters') IS NULL THEN
    -- For all names that are not ASCII. A Chinese word is often shorter than a trigram, so the keys are single characters.
    CREATE INDEX products_by_characters ON inventory.products
      USING gin (string_to_array(normalize(sku || name, NFKC), NULL)) WITH (fastupdate = off)
      WHERE octet_length(sku || name) <> length(sku || name);
  END IF;
  IF to_regclass('inventory.products_by_trigrams') IS NOT NULL THEN
    RETURN;
  END IF;
  BEGIN
    IF NOT EXISTS (SELECT FROM pg_extension WHERE extname = 'pg_trgm') THEN
      CREATE EXTENSION pg_trgm SCHEMA inventory;
    END IF;
    EXECUTE format(
      $index$
        CREATE INDEX products_by_trigrams ON inventory.products
          USING gin (lower((sku || ' ' || name) COLLATE "C") %s.gin_trgm_ops) WITH (fastupdate = off)
          WHERE octet_length(sku || name) = length(sku || name)
      $index$,
      (SELECT extnamespace::regnamespace FROM pg_extension WHERE extname = 'pg_trgm'));
  EXCEPTION
    WHEN lock_not_available OR deadlock_detected THEN RAISE;
    -- The server lacks the extension, or does not let this role create or use it.
    WHEN OTHERS THEN RAISE WARNING 'The index products_by_trigrams is missing, so a search reads all products: %', SQLERRM;
  END;
END $$;

-- CREATE INDEX waits for the prepared transactions of a crashed shop, which end only after the start. So a lock must not
-- hold up this migration. The running inventory creates the missing indexes instead.
DO $$ BEGIN
  PERFORM inventory.create_search_indexes();
EXCEPTION WHEN lock_not_available THEN
  RAISE WARNING 'inventory.products is locked, so its search indexes are created after the start';
END $$;
