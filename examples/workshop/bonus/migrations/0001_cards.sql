-- Up Migration

CREATE TABLE bonus.cards (
  account_id uuid PRIMARY KEY,
  points bigint NOT NULL
);

-- The history of a card, with one row for each order.
CREATE TABLE bonus.awards (
  order_id uuid PRIMARY KEY,
  points_before bigint NOT NULL,
  points_after bigint NOT NULL
);
