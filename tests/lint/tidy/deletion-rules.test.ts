import { expect, it } from '@jest/globals';
import { deletionFindings } from './deletion-rules.js';

it.each([
  ['tools/launcher/reset.ts', 'await query(`drop database ${name}`);', 1],
  ['services/evolve/main.ts', 'await query(`DROP SCHEMA account CASCADE`);', 1],
  ['tools/launcher/reset.ts', 'rmSync(join(data, name), {\n  recursive: true });', 1],
  ['packages/database/reset.ts', 'await rm(folder, { force: true, recursive: true });', 1],
  ['charts/tristate/files/reset.sh', 'rm -rf "$folder"', 1],
  ['tools/launcher/reset.ts', 'rmSync(file);\nmkdirSync(folder, { recursive: true });', 0],
  ['tools/launcher/reset.test.ts', 'rmSync(folder, { recursive: true });', 0],
  ['tools/launcher/state/deletion/guard.ts', 'await query(`DROP DATABASE ${name}`);', 0],
])('finds unguarded deletions in %s: %j', (path, text, count) => {
  expect(deletionFindings([{ path, text }])).toHaveLength(count);
});
