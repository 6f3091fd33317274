/** The tables of the database `cluster`. Each statement can be repeated. */
export const clusterTables = [
  `CREATE TABLE IF NOT EXISTS lease (
     one boolean PRIMARY KEY DEFAULT true CHECK (one),
     epoch int NOT NULL,
     primary_name text NOT NULL,
     expires_at timestamptz NOT NULL,
     renewed_at timestamptz NOT NULL,
     synchronous text NOT NULL,
     synchronous_replicas int NOT NULL)`,
  `CREATE TABLE IF NOT EXISTS epochs (
     epoch int PRIMARY KEY,
     primary_name text NOT NULL,
     began_at_lsn pg_lsn NOT NULL,
     began_at timestamptz NOT NULL)`,
  'ALTER TABLE epochs ADD COLUMN IF NOT EXISTS is_lossless boolean NOT NULL DEFAULT false',
  'GRANT SELECT ON lease, epochs TO PUBLIC',
];
