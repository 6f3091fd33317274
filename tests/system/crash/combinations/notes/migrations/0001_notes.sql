-- Up Migration

CREATE TABLE notes.notes (id uuid PRIMARY KEY);
