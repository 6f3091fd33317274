import { spawn } from 'node:child_process';
import { once } from 'node:events';

import { root } from './folders.mjs';
import { requireNode } from './node-version.mjs';

/** Installs and builds what every test needs. The suites that need a browser or Helm install them. */
export async function setUpTests({ usesParts = true } = {}) {
  requireNode();
  const { newProgress } = await import('./progress.mjs');
  const { tell } = await import('./run-command.mjs');
  const { setUp } = await import('../build/set-up.mjs');
  const { ensureSystemParts, onDemandParts } = await import('../install/system-parts.mjs');
  const progress = newProgress();
  try {
    await setUp(progress);
    if (usesParts) await ensureSystemParts(progress);
  } catch (error) {
    tell(error);
  }
  if (usesParts && process.env.TRISTATE_TESTS === 'all')
    await ensureSystemParts(progress, onDemandParts).catch((error) => progress.line(error.message));
  return progress;
}

/** Jest's options that select the suites of these npm scripts. */
export async function selectSuites(...scripts) {
  const { projects } = await import('../../tests/support/jest/projects.mjs');
  return projects
    .filter(({ script }) => scripts.includes(script))
    .map(({ name }) => `--selectProjects=${name}`);
}

/** Jest's options for a line for each group of suites, and the failures at the end. */
export const quietReport = ['--reporters=<rootDir>/dist/tests/support/jest/quiet-report.js'];

/** Runs Jest in this terminal. Resolves to the exit code. */
export async function runJest(args) {
  // The workers inherit this option, and the shops do not. A larger young generation is collected less often.
  const child = spawn(
    process.execPath,
    ['--max-semi-space-size=32', 'node_modules/jest/bin/jest.js', ...args],
    {
      cwd: root,
      stdio: 'inherit',
      // Jest loads ECMAScript modules through an interface of Node's that is still behind this flag.
      env: {
        // The variables of PostgreSQL's clients describe the user's own servers.
        ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^PG[A-Z_]+$/.test(name))),
        NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ''} --experimental-vm-modules --no-warnings`.trim(),
      },
    },
  );
  const [code] = await once(child, 'exit');
  return code ?? 1;
}
