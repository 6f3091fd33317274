import { spawn } from 'node:child_process';
import { once } from 'node:events';

import { root } from './folders.mjs';

/** Runs Jest on the build, in this terminal. Resolves to the exit code. */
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
        ...process.env,
        NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ''} --experimental-vm-modules --no-warnings`.trim(),
      },
    },
  );
  const [code] = await once(child, 'exit');
  return code ?? 1;
}
