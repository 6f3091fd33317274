// `npm run lint`: types, style, format, and the checks of imports and documents.
import { join } from 'node:path';

import { root } from '../shared/folders.mjs';
import { runJest, selectSuites, setUpTests } from '../shared/jest.mjs';
import { runCommand } from '../shared/run-command.mjs';

const progress = await setUpTests({ usesParts: false });
for (const [title, program, ...options] of [
  ['format', 'oxfmt', '--check'],
  ['types and style', 'oxlint'],
]) {
  try {
    await progress.step(title, () =>
      runCommand(join(root, 'node_modules/.bin', program), options, { cwd: root }),
    );
  } catch (error) {
    console.error(error.message);
    process.exitCode = 1;
  }
}
if ((await runJest(await selectSuites('lint'))) !== 0) process.exitCode = 1;
