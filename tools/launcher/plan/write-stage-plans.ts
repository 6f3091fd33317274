import { existsSync, writeFileSync } from 'node:fs';
import { planStage } from './plan-stage.js';
import { chartFolder } from '../repository.js';
import { listStages } from './topology.js';

// Run by the build. The console shows the plans, also in a container, which has no chart.
const target = new URL('../../../stage-plans.json', import.meta.url);
try {
  writeFileSync(target, JSON.stringify(listStages(chartFolder).map(planStage)));
} catch (error) {
  // Every command begins with the build, and `down` must work whatever the values say. So the plans of the last valid
  // values stay, and `up` reports the mistake.
  process.stderr.write(`${(error as Error).message}\n`);
  if (!existsSync(target)) writeFileSync(target, '[]');
}
