/** The folders of stopped PostgreSQL servers as a backup. Any server of a cluster can stand in for its primary. */
import { clusterOfMember } from '#contract/database/cluster-names.js';
import type { ClusterBackup } from './backup.js';
import { packFiles } from './copy-clusters.js';
import { bash, type Shell } from './shell.js';

export interface ServerFolder {
  /** The name of the member, such as `postgres-2`. */
  readonly server: string;
  readonly shell: Shell;
  readonly folder: string;
  readonly major: number;
  readonly isReplica: boolean;
  /** The latest timeline that the server knows. Each promotion begins a timeline. */
  readonly timeline: number;
  readonly bytes: number;
}

const describeFolders = `
  cd "$1"
  for name in *; do
    [ -s "$name/PG_VERSION" ] || continue
    role=primary; [ ! -e "$name/standby.signal" ] || role=replica
    history=$(ls "$name/pg_wal/" 2>/dev/null | grep '[.]history$' | tail -n 1) || true
    kib=$(du -skL "$name/" 2>/dev/null | cut -f 1) || true
    printf '%s\\t' "$name" "$(tr -cd 0-9 <"$name/PG_VERSION")" $role "\${history:-1}" "\${kib:-0}"; echo
  done`;

/** @param serverOf returns the member that a folder in `parent` belongs to, or undefined for a folder to skip */
export async function listServerFolders(
  shell: Shell,
  parent: string,
  serverOf: (folderName: string) => string | undefined,
): Promise<ServerFolder[]> {
  return (await shell.run(bash(describeFolders, parent))).split('\n').flatMap((line) => {
    const [name = '', major, role, history = '', kib] = line.split('\t');
    const server = name === '' ? undefined : serverOf(name);
    if (server === undefined) return [];
    const [timeline, bytes] = [Number.parseInt(history, 16), Number(kib) * 1024];
    const folder = `${parent}/${name}`;
    return { server, shell, folder, major: Number(major), isReplica: role === 'replica', timeline, bytes };
  });
}

/** A former primary may still look like a primary, so the timeline counts first. */
const byPromise = (one: ServerFolder, other: ServerFolder): number =>
  other.timeline - one.timeline || Number(one.isReplica) - Number(other.isReplica);

export function clustersOfFolders(folders: readonly ServerFolder[]): ClusterBackup[] {
  return Array.from(
    Map.groupBy(folders.toSorted(byPromise), ({ server }) => clusterOfMember(server)),
    ([name, members]) => ({
      name,
      unpackedBytes: Math.max(...members.map(({ bytes }) => bytes)),
      copies: members.map(({ server, isReplica, shell, folder }) => ({
        server,
        isReplica,
        archives: [() => packFiles(shell, folder, ['.'])],
      })),
    }),
  );
}
