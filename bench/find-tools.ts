import { join } from 'node:path';

import { listPostgres } from '#bootstrap/install/find-postgres.mjs';
import { findProgram } from '#bootstrap/install/find-program.mjs';
import { Failure } from '#client/failure.js';

/** pgbench of the installation that the shop uses; otherwise exits with the command that installs it. */
export function requirePgbench(): string {
  const found = findProgram(
    'pgbench',
    listPostgres().map(({ folder }) => join(folder, 'bin')),
  );
  if (found !== undefined) return found;
  throw new Failure(missing('pgbench', 'postgresql', 'postgresql@18'));
}

export function requireWrk(): string {
  const found = findProgram('wrk');
  if (found !== undefined) return found;
  throw new Failure(missing('wrk', 'wrk', 'wrk'));
}

function missing(program: string, apt: string, brew: string): string {
  const sudo = process.getuid?.() === 0 ? '' : 'sudo ';
  const command = process.platform === 'darwin' ? `brew install ${brew}` : `${sudo}apt-get install ${apt}`;
  return `${program} is missing: the figures are ratios to it. Install it with:\n  ${command}`;
}
