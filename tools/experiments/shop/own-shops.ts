import { fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { newProgress } from '#bootstrap/shared/progress.mjs';
import { Failure } from '#client/failure.js';
import type { SettingsChange } from '#contract/control/settings.js';
import type { Cleanup } from '#shop-access/cleanup.js';
import { plannedTargets, proxyValues } from '#shop-access/disturbance.js';
import { openLocalHost } from '#shop-access/open-host.js';
import { prepareFaketime } from '#launcher/faults/clocks/faketime.js';
import { publicPorts } from '#launcher/plan/plan.js';
import { repositoryRoot } from '#launcher/repository.js';
import { withCheapPasswords } from '#launcher/servers/services.js';
import { shopValues } from '#launcher/servers/shop-values.js';
import { findStateFolder } from '#launcher/state/state-folder.js';
import { defaultStage, type ChosenValues } from '#launcher/plan/topology.js';
import { leavesOf, mappingOf, overlay, type Mapping } from '#launcher/plan/values/mapping.js';
import type { Experiment, Variant } from '../file/experiment.js';
import { hasProxies } from './check-evolve.js';
import { checkOffers } from './check-offer.js';
import type { ExperimentShop, HeldShop, ShopOffer, ShopProvider } from './experiment-shop.js';
import { listCommands } from './kept-shop.js';
import type { LauncherMessage, StartRequest } from './launcher-process.js';
import { newShopFolder, removeAbandonedShops, removeShop } from './shop-folders.js';
import { syntax } from '../file/syntax-problems.js';
import { lacks } from './shop-problems.js';
import { ContradictoryValues } from '#launcher/plan/values/complaint.js';

/** Each needs about 50 MB. */
export const maxProcesses = 40;
/** The bundle of launcher-process.ts. */
const launcherProgram = join(repositoryRoot, 'dist/bundle/cli/experiment-launcher.js');

/**
 * Turns off the shop's periodic invariant check, whose queries would distort figures like `rows-read` and `capacity`.
 */
const withoutPeriodicCheck = mappingOf('monitoring.invariants.intervalSeconds', 0);

interface RunningShop {
  /** Stage and values. */
  readonly key: string;
  readonly opened: Promise<ExperimentShop>;
  readonly remove: () => Promise<void>;
  /** Detaches the launcher from this process. `remove` then has no effect. */
  readonly detach: () => Promise<void>;
}

/** Starts shops on this machine, one at a time, each with new data in a temporary folder. */
export class OwnShops implements ShopProvider {
  readonly target = undefined;
  private running: RunningShop | undefined;
  /** The proxy adds latency, so all variants get it if one needs it. */
  private hasProxy = false;
  private hasClockFaults = false;

  constructor(private readonly cleanup: Cleanup) {
    cleanup.defer(() => this.discard());
  }

  check(experiment: Experiment): Promise<string[]> {
    const { source, variants } = experiment;
    this.hasProxy = hasProxies(experiment);
    this.hasClockFaults = variants.some(({ steps }) => steps.some(({ action }) => action.verb === 'clock'));
    const offers = new Map<Variant, ShopOffer>();
    const notices = new Set<string>();
    for (const variant of variants) {
      const path = source.latest(variant.paths, ['shop']);
      try {
        const chosen = choose(variant.stage ?? defaultStage, variant.values);
        const offer = offerOf(chosen);
        const count = offer.targets.length;
        if (count > maxProcesses) source.add(path, lacks.room(maxProcesses, count));
        offers.set(variant, offer);
        for (const notice of chosen.notices) notices.add(`${offer.title.en}: ${notice}`);
      } catch (error) {
        if (!(error instanceof Failure)) throw error;
        const lines = error.message.split('\n').slice(1);
        const complaints =
          error instanceof ContradictoryValues
            ? error.complaints
            : lines.map((line) => syntax.refused(line.trim()));
        for (const complaint of complaints) source.add(path, complaint);
      }
    }
    checkOffers(experiment, offers);
    return Promise.resolve([...notices]);
  }

  async prepare(): Promise<void> {
    if (this.hasClockFaults) await prepareFaketime(newProgress({ stream: process.stderr }));
  }

  async open(variant: Variant, report: Parameters<ShopProvider['open']>[1]): Promise<ExperimentShop> {
    const stage = variant.stage ?? defaultStage;
    const values = overlay(neededValues(stage, variant), this.hasProxy ? proxyValues : {});
    const faults = { clockFaults: this.hasClockFaults, environment: neededEnvironment(stage, variant) };
    const key = JSON.stringify([
      stage,
      faults,
      [...leavesOf(values)].sort(([one], [other]) => one.localeCompare(other)),
    ]);
    if (this.running?.key === key) return this.running.opened;
    if (this.running !== undefined) report('stop', '');
    await this.discard();
    await removeAbandonedShops();
    const ports = publicPorts(choose(stage, values).values, 0).length;
    const request = { stage, values, ports, ...faults, stateFolder: newShopFolder() };
    const { opened } = await this.cleanup.change(() => {
      this.running = { key, ...startShop(request, this.cleanup, (detail) => report('start', detail)) };
      return Promise.resolve(this.running);
    });
    return opened;
  }

  async hold(): Promise<HeldShop | undefined> {
    const { running } = this;
    if (running === undefined) return undefined;
    this.running = undefined;
    this.cleanup.defer(running.remove);
    const shop = await running.opened;
    return {
      keep: async (orders) => {
        const commands = await listCommands(shop, orders);
        await this.cleanup.change(running.detach);
        return commands;
      },
    };
  }

  discard(): Promise<void> {
    return this.cleanup.change(async () => {
      const { running } = this;
      this.running = undefined;
      await running?.remove();
    });
  }
}

function choose(stage: number, values: Mapping): ChosenValues {
  return shopValues({ stage, own: { values, sources: [], notices: [] } });
}

function offerOf({ values }: ChosenValues): ShopOffer {
  return {
    title: lacks.shopOfStage(values.stage.number),
    targets: plannedTargets(values),
    hasControlPlane: values.services['control-plane'].replicas > 0,
    hasMetrics: true,
    isOwn: true,
    isInCluster: false,
  };
}

/**
 * Returns the variant's settings if they must be applied at startup, because the shop has no control plane that could
 * change them later. Returns undefined for a shop with a control plane.
 */
function startSettings(stage: number, { values, adjustments }: Variant): SettingsChange | undefined {
  if (offerOf(choose(stage, values)).hasControlPlane) return undefined;
  return adjustments
    .flatMap(({ verb, change }): Mapping[] => (verb === 'settings' ? [change] : []))
    .reduce(overlay, {});
}

/**
 * Returns the chart values with which the variant's shop starts. For a shop without a control plane, they include the
 * load balancing strategy and the load shedding settings, because such a shop cannot change these while it runs.
 */
function neededValues(stage: number, variant: Variant): Mapping {
  const { values, load } = variant;
  const settings = startSettings(stage, variant);
  if (settings === undefined) return overlay(withoutPeriodicCheck, values);
  const strategy = load.strategy === undefined ? {} : mappingOf('balancing.frontDoor', load.strategy);
  const shedding = settings.overload === undefined ? {} : { overload: settings.overload };
  return [strategy, shedding].reduce(overlay, values);
}

/**
 * Returns the environment variables that turn on a variant's deliberately unsafe options, such as a lease that uses the
 * wall clock. The Helm chart has no values for these options.
 */
function neededEnvironment(stage: number, variant: Variant): Record<string, string> {
  const protections = Object.entries(startSettings(stage, variant)?.cache ?? {});
  const disabled = protections.flatMap(([name, isOn]) => (isOn === false ? name : []));
  return {
    ...(variant.hasWallClockLease && { TRISTATE_DATABASE_LEASE: 'wall-clock' }),
    ...(disabled.length > 0 && { TRISTATE_CACHE_PROTECTIONS_OFF: disabled.join(',') }),
  };
}

function startShop(
  request: StartRequest,
  cleanup: Cleanup,
  report: (detail: string) => void,
): Omit<RunningShop, 'key'> {
  // In a session of its own, the launcher outlives a signal to the experiment's process group.
  const launcher = fork(launcherProgram, {
    detached: true,
    stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    execArgv: [],
    // Its accounts have random passwords and live for minutes. No scenario of a load logs in.
    env: withCheapPasswords(),
  });
  const exited = once(launcher, 'exit');
  const ready = new Promise<readonly string[]>((resolve, reject) => {
    const fail = (text: string): void => reject(new Failure(`Stage ${request.stage} did not start. ${text}`));
    launcher.on('message', (message: LauncherMessage) => {
      if (message.kind === 'progress') report(message.text);
      else if (message.kind === 'ready') resolve(message.otherUrls);
      else fail(message.text);
    });
    exited.then(() => fail('Its launcher has ended.'), reject);
  });
  launcher.send(request);
  const { stage, stateFolder } = request;
  let isDetached = false;
  return {
    opened: ready.then(async (otherUrls) => {
      const host = await openLocalHost(stateFolder, cleanup);
      return { host, stage, otherUrls, state: findStateFolder(stateFolder) };
    }),
    detach: async () => {
      await new Promise((resolve) => launcher.send('keep', resolve));
      if (launcher.connected) launcher.disconnect();
      launcher.unref();
      isDetached = true;
    },
    remove: async () => {
      if (isDetached) return;
      if (launcher.connected) launcher.disconnect();
      await exited;
      // A launcher that was killed has left its shop.
      await removeShop(stateFolder);
    },
  };
}
