import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { listFiles, root } from '../shared/folders.mjs';
import { runCommand } from '../shared/run-command.mjs';

const SETTINGS = 'dist/tsconfig.types.json';

/**
 * Writes a .d.ts file beside each module that the package's `exports` reach. There, the aliases of package.json lead a
 * user's compiler to them. Only the tarball needs these files: in a checkout, the compiler reads the sources.
 */
export async function writePackageTypes() {
  const { exports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const files = Object.values(exports).flatMap(
    ({ types }) => types?.replace(/^\.\/dist\/(.*)\.d\.ts$/, '../$1.ts') ?? [],
  );
  // As in the rest of the build, the lint checks the types.
  const compilerOptions = { declaration: true, emitDeclarationOnly: true, noCheck: true, incremental: false };
  const settings = { extends: '../tsconfig.json', compilerOptions, files, include: [] };
  writeFileSync(join(root, SETTINGS), JSON.stringify(settings));
  for (const path of listFiles('dist', '.d.ts')) rmSync(join(root, path));
  await runCommand(join(root, 'node_modules/.bin/tsc'), ['--project', SETTINGS], { cwd: root });
}
