import { isTest, type Finding, type TextFile } from './sources.js';

const guard = 'tools/launcher/state/deletion/guard.ts';

const DELETIONS: readonly { pattern: RegExp; allowedIn: readonly string[] }[] = [
  {
    pattern: /\bDROP\s+(?:DATABASE|OWNED)\b|\bdropdb\b/gi,
    // `checkParticipant` drops only the database that the same call has created, under a random name.
    allowedIn: [guard, 'packages/transactions/testing/index.ts'],
  },
  {
    // The `evolve_` schemas are exempt: `evolve` creates them for its own use, and they contain no user data.
    pattern: /\bDROP\s+SCHEMA\b(?! IF EXISTS evolve_)/gi,
    allowedIn: ['packages/database/evolve/shop-schemas.ts', 'packages/database/evolve/write-block.ts'],
  },
  {
    pattern: /\brm(?:dir)?(?:Sync)?\([^;]*?\brecursive\b|\brm -\w*[rR]/g,
    allowedIn: [
      guard,
      // A pod cannot call the launcher's guard. So this script itself checks that a data folder is only a copy of the
      // primary's data before it deletes the folder.
      'charts/tristate/files/postgres-server.sh',
      // This file removes only the unpacked files of a restore, and the sets that `aside --delete` has been told to delete.
      'tools/backup/unpack.ts',
      // `npm run deploy -- --delete-data` removes the folders of the shop's deleted volumes on minikube's nodes.
      'tools/deploy/clusters.ts',
      // These files remove only unpacked container images in dist/deploy.
      'tools/deploy/image-archive.ts',
      'tools/deploy/server-images.ts',
      // These files remove only logs, secrets, settings and labs' scratch folders, never a PostgreSQL data folder.
      'tools/console/runs/experiment-files.ts',
      'tools/console/runs/run-folder.ts',
      'tools/compare/nginx/temporary-nginx.ts',
      'tools/labs/shared/group/member-processes.ts',
      'tools/launcher/faults/clocks/shifted-clocks.ts',
      'tools/launcher/state/state-folder.ts',
    ],
  },
];

/** Returns the statements and calls in the product that delete a database or a whole folder without the guard. */
export function deletionFindings(files: readonly TextFile[]): Finding[] {
  const product = files.filter(
    ({ path }) =>
      /^(?:charts|deploy|examples|packages|services|tools)\/.*(?<!\.md|\.json)$/.test(path) && !isTest(path),
  );
  return product.flatMap(({ path, text }) =>
    DELETIONS.filter(({ allowedIn }) => !allowedIn.includes(path)).flatMap(({ pattern }) =>
      Array.from(text.matchAll(pattern), ({ index }) => ({
        path,
        line: text.slice(0, index).split('\n').length,
        message: `deletes without an inspection; call deleteGuarded of ${guard}`,
      })),
    ),
  );
}
