import { readFileSync } from 'node:fs';
import type { StagePlan } from '#contract/console/stage-plans.js';

/** Written by the build. dist/tools/console/stages, and the folder of the bundle, are as deep. */
const plansFile = new URL('../../../stage-plans.json', import.meta.url);

/** The ten stages, with the processes and servers of each. */
export function readStagePlans(): readonly StagePlan[] {
  return JSON.parse(readFileSync(plansFile, 'utf8')) as StagePlan[];
}
