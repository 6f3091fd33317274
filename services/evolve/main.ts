/**
 * The Job with which `helm upgrade` carries the data to a later stage, while the former stage still runs.
 *
 * main.js PLAN
 *
 * PLAN is JSON, which charts/tristate/templates/evolve.yaml writes.
 */
import { createLogger } from '#service-kit/logging/logger.js';
import { carryData } from '#services/monolith/carry-data.module.js';
import { moveOnChartServers } from './chart-servers.js';
import { moveOnExternalServer } from './external-server.js';
import { planSchema } from './plan.js';
import { findPrimary } from './primary.js';

const logger = createLogger({ name: 'evolve', service: 'evolve', logLevel: 'info' });
try {
  const plan = planSchema.parse(JSON.parse(process.argv[2] ?? '{}'));
  const primary = await findPrimary(plan);
  const { from, to, toStage } = plan;
  const startedAtMs = performance.now();
  const move = plan.create.length > 0 ? moveOnChartServers : moveOnExternalServer;
  const carried = (await move(plan, primary, (urlOf) => carryData({ from, to, toStage, logger, urlOf }))) ?? {
    outcome: 'already-done',
    ownObjects: [],
  };
  const durationMs = Math.round(performance.now() - startedAtMs);
  if (carried.ownObjects.length > 0)
    logger.warn(
      `your own objects were not copied, and stay where they are: ${carried.ownObjects.join(', ')}`,
    );
  logger.info({ ...carried, durationMs }, `the data is in the databases of stage ${toStage}`);
} catch (error) {
  logger.fatal({ err: error }, error instanceof Error ? error.message : String(error));
  process.exitCode = 1;
}
