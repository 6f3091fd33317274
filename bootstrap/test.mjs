import { constants } from 'node:os';
import { join } from 'node:path';

import { requireNode } from './node-version.mjs';

requireNode();
const { ensureChartTools } = await import('./chart-tools.mjs');
const { root } = await import('./folders.mjs');
const { runJest } = await import('./jest.mjs');
const { newProgress } = await import('./progress.mjs');
const { runCommand, tell } = await import('./run-command.mjs');
const { setUp } = await import('./set-up.mjs');
const { browserParts, ensureSystemParts, onDemandParts } = await import('./system-parts.mjs');

const progress = newProgress();
const lowest = constants.priority.PRIORITY_LOW;
/** As `npm run lint` does, but beside the tests, in the time in which these wait. */
const check = async (title, program, ...options) => {
  try {
    await runCommand(join(root, 'node_modules/.bin', program), options, { cwd: root, priority: lowest });
    progress.line(`✓ ${title}`);
    return true;
  } catch (error) {
    console.error(`✗ ${title}\n${error.message}`);
    return false;
  }
};
const installParts = async () => {
  await ensureSystemParts(progress);
  const optional = process.env.TRISTATE_TESTS === 'all' ? [...browserParts, ...onDemandParts] : browserParts;
  await ensureSystemParts(progress, optional).catch((error) => progress.line(error.message));
};

try {
  await setUp(progress, { verbose: true });
  // One after the other, so that no line of progress overwrites sudo's question for a password.
  await installParts();
  await ensureChartTools(progress);
} catch (error) {
  tell(error);
}

const args = process.argv.slice(2);
const hasPath = args.some((arg, index) => !arg.startsWith('-') && args[index - 1] !== '-t');
// A test that is asked for by its path runs, also when it is one on demand.
if (hasPath) process.env.TRISTATE_TESTS = 'all';
const checks = hasPath ? [] : [check('types and style', 'oxlint'), check('format', 'oxfmt', '--check')];
const isTested = (await runJest(args)) === 0;
if (!(await Promise.all(checks)).every(Boolean) || !isTested) process.exitCode = 1;
