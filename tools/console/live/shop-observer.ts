import { setTimeout as delay } from 'node:timers/promises';
import type { Cluster } from '#client/database-client.js';
import type { FaultList } from '#client/faults-client.js';
import type { LauncherClient } from '#client/launcher-client.js';
import type { Results } from '#contract/console/availability-results.js';
import type {
  ActiveFault,
  ConsoleCapability,
  ShopDescription,
  Surroundings,
} from '#contract/console/live.js';
import type { Counts } from '#contract/console/pulse.js';
import type { PlannedNode, StagePlan } from '#contract/console/stage-plans.js';
import type { Topology } from '#contract/control/schemas.js';
import type { ListedDisturbance } from '#contract/faults/disturbance.js';
import type { MachineLoads } from '#contract/machines.js';
import type { ListedMembers } from '#contract/membership/listed-members.js';
import type { OrderedPauses } from '../processes/ordered-pauses.js';
import type { RunningShop } from '../shop/running-shop.js';
import { listFaults } from './active-faults.js';
import type { LiveHub } from './live-hub.js';
import { NamedClusters } from './named-clusters.js';
import type { Observation } from './observed-process.js';
import { RecentHits } from './recent-hits.js';
import { RepeatedRead } from './repeated-read.js';
import { ServerStates } from './server-states.js';
import { buildFrame } from './shop-frame.js';
import { ShopProcesses } from './shop-processes.js';
import { SteadyAvailability } from './steady-availability.js';

const frameEveryMs = 500;
/** A frame does not wait longer for responses. Late ones are in the next frame. */
const maxWaitMs = 150;
const topologyEveryMs = 10_000;
const clusterEveryMs = 1_000;
const machinesEveryMs = 900;
const faultsEveryMs = 2_500;
/** The launcher restarts a process within this time. Then the shop still runs. */
const endedAfterMs = 5_000;

/** The counters and the faults behind one frame. */
export interface ShopReading {
  readonly stage: number;
  readonly hasNginx: boolean;
  readonly processes: readonly Observation[];
  readonly members: ListedMembers | undefined;
  readonly faults: readonly ActiveFault[];
  readonly disturbances: readonly ListedDisturbance[];
}

interface ObserverParts {
  readonly shop: RunningShop;
  readonly adminToken: string;
  readonly hub: LiveHub;
  readonly plans: readonly StagePlan[];
  readonly pauses: OrderedPauses;
  /** Those that the launcher makes. */
  readonly listDisturbances: () => Promise<readonly ListedDisturbance[]>;
  /** A launcher knows the load of its machines, and the results at its nginx. */
  readonly launcherClient: () => LauncherClient | undefined;
  /** Returns the outcomes of the simulated visitors since the previous call. */
  readonly takeVisits: () => Counts;
  readonly where: Surroundings;
  /** Without its launcher, the console can do less. */
  readonly can: () => readonly ConsoleCapability[];
  /** Also called for the first stage. */
  readonly onOtherStage: () => void;
}

/**
 * Observes the shop and sends its state to the pages, as long as at least one page is connected. Each process gets at most
 * 2.5 requests a second, whatever the number of pages.
 */
export class ShopObserver {
  onReading: ((reading: ShopReading) => void) | undefined;
  private readonly end = new AbortController();
  private readonly servers = new ServerStates();
  private readonly topology: RepeatedRead<Topology>;
  private readonly clusters: RepeatedRead<Cluster[] | undefined>;
  private readonly faults: RepeatedRead<FaultList>;
  private readonly disturbances: RepeatedRead<readonly ListedDisturbance[]>;
  private readonly machines: RepeatedRead<MachineLoads | undefined>;
  private readonly results: RepeatedRead<Results | undefined>;
  private availability = new SteadyAvailability();
  private processes: ShopProcesses | undefined;
  private hits = new RecentHits();
  private namedClusters = new NamedClusters();
  /** Time at which any process last responded, or was silent. */
  private existedAtMs = -Infinity;
  private wasWatched = false;
  private description: string | undefined;
  private hadFaults = false;

  constructor(private readonly parts: ObserverParts) {
    const { control } = parts.shop;
    this.topology = new RepeatedRead(() => control.topology(), topologyEveryMs);
    this.clusters = new RepeatedRead(async () => this.processes?.readClusters(), clusterEveryMs);
    this.faults = new RepeatedRead(() => control.faults.list(), faultsEveryMs);
    this.disturbances = new RepeatedRead(parts.listDisturbances, 0);
    this.machines = new RepeatedRead(async () => parts.launcherClient()?.machineLoads(), machinesEveryMs);
    this.results = new RepeatedRead(async () => parts.launcherClient()?.results(), 0);
  }

  /** An unexpected error ends the console, which then starts again. Without frames it would be useless. */
  start(): void {
    this.run().catch((error: unknown) => {
      if (!this.end.signal.aborted) throw error;
    });
  }

  close(): void {
    this.end.abort();
  }

  /** PostgreSQL, Redis and nginx of the present stage. */
  get plannedServers(): readonly PlannedNode[] {
    const { shop, plans } = this.parts;
    const plan = plans.find(({ number }) => number === shop.topology?.stage);
    return this.namedClusters.replaceShared(plan?.nodes.filter(({ kind }) => kind !== 'service') ?? []);
  }

  /** Reads the stage and the processes now, for example after a change of the stage. */
  async readTopology(): Promise<void> {
    await this.topology.refresh('at-once');
    this.followTopology();
  }

  private async run(): Promise<void> {
    const { hub, shop } = this.parts;
    const { signal } = this.end;
    for (;;) {
      const isWatched = hub.viewers > 0;
      if (isWatched && !this.wasWatched) {
        this.processes?.forget();
        this.availability = new SteadyAvailability();
        this.parts.takeVisits();
      }
      // The next page would show this old state as the present one.
      if (!isWatched && this.wasWatched) hub.forget('frame');
      this.wasWatched = isWatched;
      // Look for the shop even while no browser is connected, because labs and operator actions need to know its stage.
      const findShop = (): Promise<void> | undefined =>
        shop.topology === undefined ? this.readTopology() : undefined;
      await Promise.all([delay(frameEveryMs, undefined, { signal }), isWatched ? this.look() : findShop()]);
    }
  }

  private async look(): Promise<void> {
    // While no process exists, another stage may start.
    const hasShop = performance.now() - this.existedAtMs <= 2 * frameEveryMs;
    void this.topology.refresh(hasShop ? 'if-due' : 'at-once');
    this.followTopology();
    const { processes } = this;
    if (processes === undefined) return;
    const reads = [processes.ask(), this.disturbances.refresh(), this.results.refresh()];
    await Promise.race([Promise.all(reads), delay(maxWaitMs)]);
    this.publish(processes);
  }

  private followTopology(): void {
    const { shop, adminToken } = this.parts;
    const topology = this.topology.value;
    if (topology !== undefined && JSON.stringify(topology) !== JSON.stringify(shop.topology)) {
      shop.topology = topology;
      const hasNginx = this.plannedServers.some(({ kind }) => kind === 'nginx');
      this.processes = new ShopProcesses(topology, { frontDoor: shop.frontDoor.url, adminToken, hasNginx });
      this.hits = new RecentHits();
      this.availability = new SteadyAvailability();
      this.namedClusters = new NamedClusters();
      this.existedAtMs = performance.now();
    } else if (topology === undefined && performance.now() - this.existedAtMs > endedAfterMs) {
      shop.topology = undefined;
      this.processes = undefined;
    }
    this.describe();
  }

  /** Sends the current stage to the pages. */
  private describe(): void {
    const { shop, hub, where, can, onOtherStage } = this.parts;
    const stage = shop.topology?.stage;
    const description: ShopDescription = { stage, url: shop.frontDoor.url, where, can: can() };
    const text = JSON.stringify(description);
    if (text === this.description) return;
    onOtherStage();
    this.description = text;
    hub.publish({ kind: 'shop', shop: description });
  }

  private publish(processes: ShopProcesses): void {
    const { hub, pauses, shop } = this.parts;
    const { topology } = processes;
    const { processes: observed, nginx, members } = processes.observe();
    const nowMs = performance.now();
    // Canaries start and stop while the shop runs. When that happens, read the topology at once instead of waiting for
    // the next periodic read, so that the console's diagram is up to date.
    const hasJoined = members?.members.some(
      ({ name, canaryPercent }) => canaryPercent !== undefined && !observed.some((one) => one.name === name),
    );
    const mayHaveLeft = observed.some(
      ({ state, now }) => state === 'down' && now?.pulse.canaryPercent !== undefined,
    );
    if (hasJoined === true || mayHaveLeft) void this.topology.refresh('at-once');
    const ofLauncher = this.disturbances.value ?? [];
    // A process that is silent or kept down still exists, so that its shop has not ended.
    if (ofLauncher.length > 0 || observed.some(({ state }) => state !== 'down')) this.existedAtMs = nowMs;
    // Another stage may have had them.
    const clusters = (shop.has('database-failover') ? this.clusters.latest() : undefined) ?? [];
    const faults = shop.has('coordinator') ? this.faults.latest()?.faults : undefined;
    this.namedClusters.learn(observed);
    const plannedServers = this.plannedServers.filter(({ kind }) => kind !== 'nginx');
    const names = plannedServers.map(({ name }) => name);
    const picture = buildFrame({
      atMs: Date.now(),
      topology,
      processes: observed,
      nginx,
      servers: this.servers.update(names, observed, nowMs),
      plannedServers,
      members,
      clusters,
      hitPercent: this.hits.add(observed),
      machines: this.machines.latest(),
      visits: this.parts.takeVisits(),
    });
    const reported = observed.map(({ name, service, state, now }) => ({
      name,
      service,
      state,
      pulse: now?.pulse,
    }));
    const reports = { nginx: nginx?.state, processes: reported, clusters };
    const frame = { ...picture, availability: this.availability.update(reports, this.results.value, nowMs) };
    // A page that connects later must not show old calls as new ones.
    hub.publish({ kind: 'frame', frame }, () => ({ kind: 'frame', frame: { ...frame, calls: [] } }));
    const ofProcesses = observed.flatMap(({ state, now }) =>
      state === 'down' ? [] : (now?.pulse.disturbances ?? []),
    );
    const disturbances = [...ofLauncher, ...ofProcesses];
    const known = { faults: faults ?? [], members, clusters, pauses: pauses.list(), disturbances };
    const active = listFaults(known);
    this.publishFaults(active);
    const { stage } = topology;
    this.onReading?.({
      stage,
      hasNginx: !!nginx,
      processes: observed,
      members,
      faults: active,
      disturbances,
    });
  }

  private publishFaults(faults: ReturnType<typeof listFaults>): void {
    if (faults.length === 0 && !this.hadFaults) return;
    this.hadFaults = faults.length > 0;
    this.parts.hub.publish({ kind: 'faults', faults });
  }
}
