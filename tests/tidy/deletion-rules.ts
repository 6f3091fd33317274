import { isTest, type Finding, type TextFile } from './sources.js';

const guard = 'tools/launcher/deletion/guard.ts';

const DELETIONS: readonly { pattern: RegExp; allowedIn: readonly string[] }[] = [
  { pattern: /\bDROP\s+(?:DATABASE|OWNED)\b|\bdropdb\b/gi, allowedIn: [guard] },
  {
    // The schemas that `evolve` adds for itself hold no data.
    pattern: /\bDROP\s+SCHEMA\b(?! IF EXISTS evolve_)/gi,
    allowedIn: ['packages/database/evolve/shop-schemas.ts', 'packages/database/evolve/write-fence.ts'],
  },
  {
    pattern: /\brm(?:dir)?(?:Sync)?\([^;]*?\brecursive\b|\brm -\w*[rR]/g,
    allowedIn: [
      guard,
      // A pod cannot call the launcher, so the script checks by itself that it replaces a copy.
      'charts/tristate/files/postgres-server.sh',
      // These remove logs, secrets, settings and the scratch folders of labs. None removes a folder of PostgreSQL.
      'tools/console/runs/experiment-files.ts',
      'tools/console/runs/run-folder.ts',
      'tools/labs/balancing/nginx-balancer.ts',
      'tools/labs/group/member-processes.ts',
      'tools/launcher/clocks/shifted-clocks.ts',
      'tools/launcher/state-folder.ts',
    ],
  },
];

/** Statements and calls in the product that delete a database or a whole folder without the guard. */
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
