import { z } from 'zod';

import { Failure } from '#client/failure.js';

export const placeSchema = z.enum(['machine', 'kubernetes', 'compose']);
export type Place = z.infer<typeof placeSchema>;

/** A tar archive, compressed with gzip. */
export type Archive = () => AsyncIterable<Buffer>;

export interface ServerCopy {
  /** Unpacked in this order, the archives give a data folder whose log is yet to be replayed. */
  readonly archives: readonly Archive[];
  /** Only of a server's folder: the name of that member. */
  readonly server?: string;
  readonly isReplica?: boolean;
}

export interface ClusterBackup {
  /** Undefined for an archive of 0.9.0, which does not name its cluster. */
  readonly name: string | undefined;
  /** A file has one copy. A folder has a copy for each server, with the most promising copy first. */
  readonly copies: readonly ServerCopy[];
  readonly unpackedBytes: number;
}

/** A backup that has been checked, from a file or a folder. An archive of 0.9.0 has only its clusters. */
export interface Backup {
  /** The path, as the user has typed it. */
  readonly name: string;
  readonly places: readonly Place[];
  readonly clusters: readonly ClusterBackup[];
  readonly createdAt?: string;
  readonly stage?: number;
  readonly postgresMajor?: number;
  /** In containers: the databases that the stage uses. */
  readonly databases?: readonly string[] | undefined;
  /** On one machine: the files of the state folder that belong to the data, by their relative paths. */
  readonly files?: Readonly<Record<string, string>> | undefined;
  /** Only of a folder: the paths of the store's data, which has the settings of run time. */
  readonly store?: readonly string[];
  /** The checksum of a file's content, or the name of a set. */
  readonly id?: string;
  /** True for data that a restore has set aside in the shop to which it now returns. */
  readonly isOwnSet?: boolean;
}

const placeTexts: Readonly<Record<Place, string>> = {
  machine: 'on one machine: leave out --kube and --compose',
  kubernetes: 'in Kubernetes: add --kube NAMESPACE/RELEASE',
  compose: 'under Compose: add --compose',
};

export function requirePlace({ name, places }: Backup, place: Place): void {
  if (places.includes(place)) return;
  const where = places.map((one) => placeTexts[one]).join('; or ');
  throw new Failure(
    `${name} is the backup of a shop ${where}. A backup can only be restored to the same kind of deployment.`,
  );
}

export function ownDatabaseRefusal(): Failure {
  return new Failure(
    'This shop uses a PostgreSQL of your own. Back it up and restore it with the tools of its provider or operator, or with pg_basebackup.',
  );
}

export function mebibytes(bytes: number): string {
  return `${Math.ceil(bytes / 2 ** 20).toLocaleString('en')} MiB`;
}

const secretFiles = [
  [
    /^secrets\/(token|session)-key$/,
    'the keys that sign log-ins and sessions, with which anybody can act as any customer',
  ],
  [/^secrets\/database-/, 'the passwords of the databases, in clear'],
  [/^secrets\/users\.json$/, 'the passwords of the demo users, in clear'],
] as const;

export function listSecrets({ files = {} }: Backup): string[] {
  const paths = Object.keys(files);
  return [
    'the password hashes of all customers and database roles',
    ...secretFiles.flatMap(([pattern, text]) => (paths.some((path) => pattern.test(path)) ? text : [])),
  ];
}
