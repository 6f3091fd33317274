-- Up Migration

-- The branches that added services had in an order when it was stored: {SERVICE: ACTION}. Other orders have no row.
-- A column or a foreign key would need a lock on the orders, and wait for prepared transactions.
CREATE TABLE orders.added_branches (
  order_id uuid PRIMARY KEY,
  actions jsonb NOT NULL
);
