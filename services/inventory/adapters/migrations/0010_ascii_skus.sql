-- Up Migration

-- A database that `evolve` has made read-only is migrated too, and must stay equal to its copy.
SET LOCAL tristate.passes_fence = on;

-- Under a Turkish or Azerbaijani locale, earlier releases wrote the skus of the assortment with a dotted capital I (U+0130):
-- PİL-AMB-1 instead of PIL-AMB-1. Their API rejected these skus, so no order names them. A product keeps its sku if an added
-- service has taken its stock, if a prepared transaction holds its row, or if the correct sku is taken. It can be ordered anyway.
WITH misspelt AS (
  SELECT sku, replace(sku, 'İ', 'I') AS correct FROM inventory.products
  WHERE sku ~ '^(PİL-(AMB|BLU|COR|GRE|IVO|VİO)|(KET|LAM|MUG|NOT|RUC|TEA|UMB)-VİO)-[1-4]$'
    AND reserved = 0 AND sold = 0
    AND NOT EXISTS (SELECT FROM inventory.movements WHERE movements.sku = products.sku)
  FOR UPDATE SKIP LOCKED
)
-- With a new added_by, a search service that is already running finds the product under its new sku.
UPDATE inventory.products SET sku = correct, added_by = DEFAULT
FROM misspelt
WHERE products.sku = misspelt.sku AND NOT EXISTS (SELECT FROM inventory.products AS other WHERE other.sku = correct);
