-- Up Migration

-- The shop has one van, and each order needs one place in it.
CREATE TABLE delivery.van (
  places integer NOT NULL,
  free_places integer NOT NULL
);
INSERT INTO delivery.van VALUES (20, 20);

CREATE TABLE delivery.parcels (
  order_id uuid PRIMARY KEY,
  status text NOT NULL
);
