import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { newTempFolder } from '../../support/run/temp-folder.js';
import { root } from './tools.js';

/** The commit of 0.9.0. A single server without a volume that its chart has installed keeps its pod in each upgrade. */
export const keptPodsSince = '5b570110';

/** Returns a folder with the chart of that release. */
export function unpackReleasedChart(): string {
  const folder = newTempFolder();
  const archive = execFileSync('git', ['archive', keptPodsSince, 'charts/tristate'], { cwd: root });
  execFileSync('tar', ['-x', '-C', folder], { input: archive });
  return path.join(folder, 'charts/tristate');
}
