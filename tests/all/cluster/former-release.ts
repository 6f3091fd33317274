import path from 'node:path';
import { engineFolder } from '../containers/engine.js';
import { buildRelease } from '../../system/releases/build-release.js';

/** Versions 0.2.0 to 0.7.0. The image of each has the commit as its tag. */
export const formerReleases = ['350614b3', '7acfcf37', '0342a919', '97919d07', '0884aa92', '5b2416ae'];

/** The build stays for later runs. @returns its folder */
export function buildFormerRelease(commit: string): string {
  return buildRelease(commit, process.env['TRISTATE_RELEASES'] ?? path.join(engineFolder, 'releases'));
}
