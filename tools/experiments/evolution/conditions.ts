import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { cpus } from 'node:os';
import { join } from 'node:path';
import { chartFolder, repositoryRoot } from '#launcher/repository.js';
import { experimentsFolder } from '../file/find-file.js';
import { describeRecording } from '../run-experiment.js';
import type { Conditions } from './journal.js';

/**
 * Returns everything that affects the measurements of `tristate evolution`, so that a resumed run can detect a change.
 * Changes to the docs or to the console's code are ignored.
 */
export function readConditions(seconds: number): Conditions {
  const { machine, version } = describeRecording();
  return {
    'the computer': `${cpus()[0]?.model}, ${machine.cores} cores, ${Math.round(machine.memoryMb / 1_024)} GB`,
    'the version of Tristate or Node.js': `${version}, ${process.version}`,
    "the shop's code": hashFiles(
      join(repositoryRoot, 'dist/bundle'),
      /^(services.(?!console).*|cli.experiment-launcher)\.js$/,
    ),
    "the chart's values": hashFiles(chartFolder, /^(values|stages.*)\.yaml$/),
    'an experiment file stage-*.yaml': hashFiles(experimentsFolder, /^stage-.*\.yaml$/),
    '--seconds': String(seconds),
  };
}

/** Returns one hash of the contents of all files below `folder` whose relative path matches `pattern`. */
function hashFiles(folder: string, pattern: RegExp): string {
  const hash = createHash('sha256');
  for (const name of readdirSync(folder, { recursive: true, encoding: 'utf8' }).sort())
    if (pattern.test(name)) hash.update(readFileSync(join(folder, name)));
  return hash.digest('hex').slice(0, 12);
}
