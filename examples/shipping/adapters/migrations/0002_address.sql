-- Up Migration

ALTER TABLE shipping.shipments ADD COLUMN address text;
