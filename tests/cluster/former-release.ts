import path from 'node:path';
import { engineFolder } from '../containers/engine.js';
import { buildRelease } from '../releases/build-release.js';

/** Version 0.2.0. Its image has the commit as its tag. */
export const formerRelease = '350614b3';

/** The build stays for later runs. @returns its folder */
export function buildFormerRelease(commit = formerRelease): string {
  return buildRelease(commit, process.env['TRISTATE_RELEASES'] ?? path.join(engineFolder, 'releases'));
}
