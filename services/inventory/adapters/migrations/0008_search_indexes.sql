-- Up Migration

-- Creates the indexes for lists and searches that are missing (docs/search.md). The queries give the same results without them.
-- CREATE INDEX waits for the prepared transactions of a crashed shop, which end only after the start. So the function gives
-- up after a second, and each start of the inventory calls it again. No index contains the stock, so orders do not change them.
CREATE FUNCTION inventory.create_search_indexes() RETURNS void LANGUAGE plpgsql SET lock_timeout = '1s' AS $$
BEGIN
  IF to_regclass('inventory.products_in_order') IS NOT NULL AND to_regclass('inventory.products_by_trigrams') IS NOT NULL THEN
    RETURN;
  END IF;
  -- Instances that start together take turns.
  PERFORM pg_advisory_xact_lock(7415008);
  IF to_regclass('inventory.products_in_order') IS NULL THEN
    CREATE INDEX products_in_order ON inventory.products (sku COLLATE "C");
    -- For all names that are not ASCII. A Chinese word is often shorter than a trigram, so the keys are single characters.
    CREATE INDEX IF NOT EXISTS products_by_characters ON inventory.products
      USING gin (string_to_array(normalize(sku || name, NFKC), NULL)) WITH (fastupdate = off)
      WHERE octet_length(sku || name) <> length(sku || name);
  END IF;
  BEGIN
    CREATE EXTENSION IF NOT EXISTS pg_trgm SCHEMA inventory;
    EXECUTE format(
      $index$
        CREATE INDEX IF NOT EXISTS products_by_trigrams ON inventory.products
          USING gin (lower((sku || ' ' || name) COLLATE "C") %s.gin_trgm_ops) WITH (fastupdate = off)
          WHERE octet_length(sku || name) = length(sku || name)
      $index$,
      (SELECT extnamespace::regnamespace FROM pg_extension WHERE extname = 'pg_trgm'));
  -- The server lacks the extension, or does not let this role create or use it.
  EXCEPTION WHEN OTHERS THEN NULL;
  END;
EXCEPTION WHEN lock_not_available THEN NULL;
END $$;

SELECT inventory.create_search_indexes();
