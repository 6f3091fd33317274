import { findProgram } from '#bootstrap/install/find-program.mjs';

import { Failure } from '#client/failure.js';

/** Path of an installed server program. */
export function findServer(name: string): string {
  const path = findProgram(name);
  if (path === undefined)
    throw new Failure(
      `${name} is missing. \`npx tristate up\` installs what the shop needs, \`npm run test:search\` what all tests need.`,
    );
  return path;
}

export function isInstalled(name: string): boolean {
  return findProgram(name) !== undefined;
}
