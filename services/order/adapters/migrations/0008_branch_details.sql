-- Up Migration

-- {services: [SERVICE, …], data?: {SERVICE: DATA}}: the sequence of an order's added branches, and the customer's data for
-- them. NULL if the sequence is alphabetical and the order has no data. No prepared transaction locks this table.
ALTER TABLE orders.added_branches ADD COLUMN details jsonb;
