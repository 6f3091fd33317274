-- Up Migration

-- Under TCC, 2PC and 3PC, the order's own branch ends in parallel with the other branches. Such an order has a row here
-- until the coordinator reports that every branch has ended. Until then, customers see the order as PENDING.
-- A column or a foreign key would need a lock on the orders, and wait for prepared transactions.
CREATE TABLE orders.unacknowledged (order_id uuid PRIMARY KEY);
