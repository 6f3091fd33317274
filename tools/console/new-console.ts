import type { FastifyInstance } from 'fastify';
import { LauncherClient } from '#client/launcher-client.js';
import type { ConsoleCapability, StageSwitch } from '#contract/console/live.js';
import type { PlannedNode } from '#contract/console/stage-plans.js';
import type { ConsoleConfig } from '#service-kit/config/console-config.js';
import type { Logger } from '#service-kit/logging/logger.js';
import { serveBalancing } from './balancing/balancing-routes.js';
import { ExperimentFiles } from './runs/experiment-files.js';
import { serveExperiments } from './runs/experiment-routes.js';
import { newConsoleServer } from './http/console-server.js';
import { servePage } from './http/page-files.js';
import { LiveHub } from './live/live-hub.js';
import { serveLive } from './live/live-routes.js';
import { ShopObserver } from './live/shop-observer.js';
import { LauncherChannel, type ParentChannel } from './launcher/launcher-channel.js';
import { OrderedPauses } from './processes/ordered-pauses.js';
import { ProcessActions } from './processes/process-actions.js';
import { serveProcesses } from './processes/process-routes.js';
import { serveSessions } from './http/session-routes.js';
import { Sessions } from './sessions/sessions.js';
import { CommandLine } from './runs/command-line.js';
import { RunKinds } from './runs/run-kinds.js';
import { serveRuns } from './runs/run-routes.js';
import { Runs } from './runs/runs.js';
import { Customers } from './shop/customers.js';
import type { FaultParts } from './shop/order-faults.js';
import { RunningShop } from './shop/running-shop.js';
import { SalesTally } from './shop/sales-tally.js';
import { serveShop } from './shop/shop-routes.js';
import { OrderEvents } from './theatre/order-events.js';
import { PlacedOrders } from './shop/placed-orders.js';
import { serveTheatre } from './theatre/theatre-routes.js';
import { Growth } from './stages/growth.js';
import { serveRecording } from './stages/recording-routes.js';
import { readStagePlans } from './stages/stage-plans.js';
import { serveStages } from './stages/stage-routes.js';

/**
 * Connects the parts of the console. The server does not listen yet.
 * @param parent the launcher, if it has started this process
 */
export function newConsole(config: ConsoleConfig, logger: Logger, parent: ParentChannel): FastifyInstance {
  const { adminToken } = config;
  const sessions = new Sessions(adminToken);
  const shop = new RunningShop(config.shopUrl, adminToken);
  const customers = new Customers(shop.frontDoor, sessions);
  const placed = new PlacedOrders();
  const hub = new LiveHub();
  const sales = newSalesTally(shop, hub);
  const app = newConsoleServer({ sessions, logger, publicUrl: config.publicUrl });
  app.get('/healthz', { config: { access: 'open' } }, () => ({ status: 'alive' }));
  serveSessions(app, sessions);
  const plans = readStagePlans();
  const commandLine = new CommandLine(config);
  const experiments = new ExperimentFiles(commandLine, config.runsFolder);
  serveLive(app, hub, () => experiments.preload());
  const kinds = new RunKinds(commandLine, shop);
  const pauses = new OrderedPauses();
  const launcherClient = (): LauncherClient | undefined =>
    launcher.actions && new LauncherClient(launcher.actions.port, adminToken);
  const observer: ShopObserver = new ShopObserver({
    shop,
    adminToken,
    hub,
    plans,
    pauses,
    listDisturbances: () => actions.listDisturbances(),
    launcherClient,
    takeVisits: () => sales.takeOutcomes(),
    where: config.where,
    can: () => capabilitiesOf(commandLine, parent, launcher),
    onOtherStage: () => {
      pauses.removeAll();
      // A shop that evolves keeps its customers and their tokens, and needs the CPU time itself.
      if (growth.hasRun) return;
      customers.forgetAll();
      // Reading the labs takes a second. They are there when a visitor opens their page.
      if (shop.topology !== undefined) kinds.read().catch(() => undefined);
    },
  });
  const launcher: LauncherChannel = new LauncherChannel(parent, (change) => {
    publishSwitch(hub, change);
    if (change.state === 'ready') {
      sales.reset();
      customers.forgetAll();
    }
    // After a failure, the former stage runs again, on other ports.
    if (!launcher.isChanging) void observer.readTopology();
  });
  const runs = new Runs({ folder: config.runsFolder, commandLine, kinds, hub, shop, launcher, logger });
  serveRuns(app, runs, kinds);
  serveExperiments(app, experiments, runs);
  const controls = serveBalancing(app, { shop, hub, observer, runs, launcher: launcherClient, logger });
  serveRecording(app);
  const onSwitch = (): void => void observer.readTopology();
  const growth: Growth = new Growth({ launcher: launcherClient, hub, onSwitch });
  serveStages(app, { plans, shop, launcher, runs, growth, controls });
  const servers = (): readonly PlannedNode[] => observer.plannedServers;
  const actions: ProcessActions = new ProcessActions({ shop, pauses, servers, launcher, adminToken });
  serveProcesses(app, actions);
  serveShop(app, { shop, customers, placed, sales, ...faultsBy(actions) });
  serveTheatre(app, new OrderEvents(shop), placed);
  servePage(app, config);
  observer.start();
  app.addHook('onClose', () => {
    for (const part of [observer, runs, growth]) part.close();
  });
  return app;
}

function capabilitiesOf(
  commandLine: CommandLine,
  parent: ParentChannel,
  launcher: LauncherChannel,
): ConsoleCapability[] {
  return [
    ...(commandLine.isInstalled ? (['run-labs'] as const) : []),
    ...(parent.connected === true ? (['switch-stage', 'signal-servers'] as const) : []),
    ...(launcher.actions?.hasNetworkFaults === true ? (['network-faults'] as const) : []),
    ...(launcher.actions?.hasClockFaults === true ? (['clock-faults'] as const) : []),
  ];
}

function newSalesTally(shop: RunningShop, hub: LiveHub): SalesTally {
  return new SalesTally(
    () => shop.topology?.stage,
    (sales) => hub.publish({ kind: 'sales', sales }),
  );
}

function publishSwitch(hub: LiveHub, change: StageSwitch): void {
  const hasEnded = change.state === 'ready' || change.state === 'failed';
  // A page that connects later must not show an old result. One that was hidden may still show the start.
  const snapshot = { kind: 'stage-switch', ...(!hasEnded && { change }) } as const;
  hub.publish({ kind: 'stage-switch', change }, () => snapshot);
}

function faultsBy(actions: ProcessActions): Omit<FaultParts, 'shop'> {
  return {
    pause: (name, forMs) => actions.pause(name, forMs),
    keepDown: (name, forMs) => actions.act(name, { act: 'kill', forMs }),
  };
}
