-- Up Migration

CREATE TABLE shipping.shipments (
  order_id uuid PRIMARY KEY,
  account_id uuid NOT NULL,
  size text NOT NULL,
  status text NOT NULL
);
