-- Up Migration

CREATE TABLE tickets.shows (
  name text PRIMARY KEY,
  free_seats integer NOT NULL CHECK (free_seats >= 0)
);
INSERT INTO tickets.shows VALUES ('hamlet', 500), ('macbeth', 2);
