import { setTimeout as delay } from 'node:timers/promises';
import { readFrontDoorConfig, type FrontDoorConfig } from '#service-kit/config/front-door-config.js';
import { createLogger } from '#service-kit/logging/logger.js';
import { ViewWatcher } from '#service-kit/membership/view-watcher.js';
import { plannedTargets } from '#contract/canaries.js';
import { acceptView, type View } from '#contract/membership/view.js';
import { renderFrontDoor, type FrontDoor } from '#nginx/front-door.js';
import { servicesUnderPressure } from '#nginx/limits.js';
import { PressureFiles } from '#nginx/pressure-files.js';
import { followView } from '#nginx/upstreams-of-view.js';
import { RefreshSchedule } from './domain/refresh-schedule.js';
import { withAddresses } from './domain/with-addresses.js';
import { ConfigurationFile } from './adapters/configuration-file.js';
import { Names } from './adapters/names.js';

/** Minimum interval of reloads, since each starts new workers. */
const lookEveryMs = 500;

/**
 * Keeps the configuration of an nginx in a container of its own equal to the view of the control plane. nginx
 * keeps its configuration when this process ends. There is no test before the reload, unlike on one machine:
 * nginx itself rejects an invalid configuration and keeps the old one.
 */
async function follow(config: FrontDoorConfig): Promise<void> {
  const logger = createLogger({ name: 'front-door', service: 'front-door', logLevel: 'info' });
  const file = new ConfigurationFile(config.folder, config.signalsNginx);
  const pressure = new PressureFiles(config.folder);
  const names = new Names();
  const planned: FrontDoor = {
    ...config,
    // Compose and the chart run nginx 1.30.
    hasKeepAliveMinimum: true,
    upstreams: new Map(
      [...config.upstreams].map(([service, addresses]) => [
        service,
        plannedTargets(addresses, config.canaries[service]),
      ]),
    ),
  };
  let view: View | undefined;
  let inForce = '';
  let watcher: ViewWatcher | undefined;
  const schedule = new RefreshSchedule();
  if (config.controlPlane !== undefined && !config.once) {
    watcher = new ViewWatcher({
      ...config.controlPlane,
      // The latest view stays in use while the control plane is unavailable.
      onView: (told) => {
        view = acceptView(view, told);
      },
    });
    void watcher.run();
  }
  for (;;) {
    const door = view === undefined ? planned : doorOf(config, planned, view);
    const upstreams = await withAddresses(door.upstreams, (address) => names.resolve(address));
    const text = renderFrontDoor({ ...door, upstreams });
    // The stamp shows which view nginx follows. A new stamp alone is no reason for a reload.
    if (text !== inForce) {
      const viewStamp = view === undefined ? {} : { viewStamp: `${view.epoch}.${view.version}` };
      file.update(renderFrontDoor({ ...door, upstreams, ...viewStamp }));
      inForce = text;
      logger.info({ upstreams: Object.fromEntries(upstreams) }, 'reloading nginx');
    }
    pressure.update(servicesUnderPressure(door));
    if (config.once) return;
    do await delay(lookEveryMs);
    while (!schedule.takeTurn(watcher?.currentStamp, performance.now()));
  }
}

/** The planned names stand for all instances of a service, so they end with its first known member. */
function doorOf(config: FrontDoorConfig, planned: FrontDoor, view: View): FrontDoor {
  const known = new Set(view.members.map(({ service }) => service));
  const upstreams = new Map(
    [...planned.upstreams].map(([service, servers]) => [service, known.has(service) ? [] : servers]),
  );
  return followView({ ...config, planned: { ...planned, upstreams } }, view);
}

for (const signal of ['SIGTERM', 'SIGINT'] as const) process.on(signal, () => process.exit(0));
try {
  await follow(readFrontDoorConfig());
} catch (error) {
  process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`);
  process.exitCode = 1;
}
