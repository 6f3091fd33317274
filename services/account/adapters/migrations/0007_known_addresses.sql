-- Up Migration

-- Keyed hashes of the addresses from which an owner has logged in or registered, with the latest first. They are not
-- in account.accounts, whose rows the orders lock. There is no foreign key: it would wait for a locked account.
CREATE TABLE account.known_addresses (
  account_id uuid PRIMARY KEY,
  hashes text[] NOT NULL
);
