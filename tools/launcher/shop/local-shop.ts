import type { Progress } from '#bootstrap/shared/progress.mjs';
import { describeMachines } from '#contract/machines.js';
import { readClusterRecord, recordPathOf } from '#database/postgres/cluster-record.js';

import { FrontDoorClient } from '#client/front-door-client.js';
import { onLoopback } from '#client/on-loopback.js';
import { seedUsers, type SeededUser } from '../state/users.js';
import { waitUntilWritable } from '../servers/wait-until-writable.js';
import { prepareFaketime, removeSharedMemory } from '../faults/clocks/faketime.js';
import { ShiftedClocks } from '../faults/clocks/shifted-clocks.js';
import { prepareDataFolders } from '../state/data-folder.js';
import type { DetachedOptions } from '../supervisor/detach.js';
import { endRecordedStep } from '../evolve/end-step.js';
import { Evolver } from '../evolve/evolver.js';
import { describeOpenedData } from '../evolve/opened-data.js';
import { finishStart } from '../evolve/finish-start.js';
import { recoverOptions, settingsToRestore } from '../evolve/restore-state.js';
import { LocalMachines } from '../faults/local-machines.js';
import { hasMachines } from '../plan/values/plan-machines.js';
import type { ExternalServers } from '../servers/external-servers.js';
import { planShop, portsNeeded, publicPorts, type ShopPlan } from '../plan/plan.js';
import { findFreePorts, refuseTakenPort } from '../system/ports.js';
import { refuseTooManyServers } from '../postgres/segment-budget.js';
import { HungServers } from './hung-servers.js';
import type { StartedCluster } from '../postgres/start-database.js';
import { OwnRun } from './own-run.js';
import { Releaser } from '../release/releaser.js';
import { announceInspectors, refuseOverlappingPorts, reservedPorts } from '../plan/reserved-ports.js';
import { readRunRecord } from '../state/run-record.js';
import { serveActions, type ServedActions } from './serve-actions.js';
import { ServerActions } from '../faults/server-actions.js';
import { ShopParts } from '../servers/shop-parts.js';
import { dataFolderOf, openStateFolder, type StateFolder } from '../state/state-folder.js';
import { ProcessSupervisor, type ProcessPlan } from '../supervisor/process-supervisor.js';
import { findSystemUser } from '../system/system-user.js';
import type { Values } from '../plan/topology.js';
import type { Mapping } from '../plan/values/mapping.js';
import { addedServices } from '../plan/values/declared-services.js';
import { checkExistingData } from '../servers/existing-data.js';
import { atOtherStage, shopValues, type ShopValuesOptions } from '../servers/shop-values.js';
import { planTcpProxy } from '../servers/tcp-proxy/plan-tcp-proxy.js';
import { ProxiedNetwork } from '../servers/tcp-proxy/proxied-network.js';
import { TcpProxyClient } from '../servers/tcp-proxy/tcp-proxy-client.js';

export interface LocalShopOptions extends ShopValuesOptions {
  readonly port: number;
  readonly stateFolder: string;
  readonly progress: Progress;
  /** Record of a launcher whose run lasts longer than this shop. Absent: the shop has its own. */
  readonly run?: OwnRun;
  /** Lets `evolve` use the method that loses orders. Only for the own shop of an experiment. */
  readonly allowsUnfenced?: boolean;
  /** Environment variables for unsafe behaviour, such as wall-clock leases. Only for an experiment's temporary shop. */
  readonly environment?: Readonly<Record<string, string>>;
  /** Starts services and PostgreSQL with libfaketime. */
  readonly clockFaults?: boolean;
  /** The options of `up`, with which `evolve` starts the shop again after a crash of this process. */
  readonly restart?: DetachedOptions;
  /** As in `ShopSite`. */
  readonly runOptions?: string;
}

export interface StartedShop {
  readonly url: string;
  /** URLs of the other instances, if clients choose one. */
  readonly otherUrls: readonly string[];
  readonly stage: number;
  readonly stageName: string;
  readonly users: readonly SeededUser[];
  /** Lines that name the other stages with data, and the commands that open them. */
  readonly otherData: readonly string[];
}

const gracefulStopMs = {
  nginx: 2_500,
  service: 10_500,
  postgres: 5_000,
  redis: 2_000,
  store: 3_000,
  'tcp-proxy': 1_000,
} as const;
const wholeStopMs = 13_000;
const stopOrder = ['nginx', 'service', 'store', 'postgres', 'redis', 'tcp-proxy'] as const;

/** Shop that runs on this machine, started by this process. */
export class LocalShop {
  readonly state: StateFolder;
  /** After an interrupted `evolve`, these options describe the stage recorded in `evolve.json`, not the requested one. */
  readonly options: LocalShopOptions;
  private readonly requested: Mapping;
  /** Of the stage at the start. */
  private readonly values: Values;
  private readonly notices: readonly string[];
  private readonly external: ExternalServers | undefined;
  private readonly supervisor: ProcessSupervisor;
  private readonly url: string;
  private readonly run: OwnRun;
  private consoleUrl: string | undefined;
  private parts: ShopParts | undefined;
  private evolver: Evolver | undefined;
  /** Only with network faults. */
  private network: ProxiedNetwork | undefined;
  /** Only with clock faults. */
  private clocks: ShiftedClocks | undefined;
  private actions: ServedActions | undefined;
  private serverActions: ServerActions | undefined;
  /** Only with CPU quotas. */
  private machines: LocalMachines | undefined;
  private ending: Promise<void> | undefined;

  constructor(asked: LocalShopOptions) {
    const { options, requested, notices: ofRecovery } = recoverOptions(asked, asked.stateFolder);
    const { port, stateFolder, progress } = options;
    const { values, notices, external } = shopValues(options);
    this.options = options;
    this.requested = requested;
    this.external = external;
    this.values = values;
    this.notices = [...ofRecovery, ...notices];
    this.state = openStateFolder(
      stateFolder,
      addedServices(values).map(([name]) => name),
    );
    this.url = `http://localhost:${port}`;
    this.run = options.run ?? new OwnRun(this.state, { stage: this.stage, url: this.url });
    this.supervisor = new ProcessSupervisor(this.state.logsFolder, {
      onLine: (text) => progress.line(text),
      onChange: (processes) => this.run.update({ processes }),
      mayStart: () => this.run.mayStartProcess(),
      environmentOf: (plan) => ({
        ...this.clocks?.environmentOf(plan),
        ...options.environment,
      }),
      onEnd: (pid) => this.clocks && removeSharedMemory(pid),
    });
  }

  /**
   * Starts all processes in order. After an error, it ends the started ones and throws.
   * @param consoleUrl the address to which `/` leads
   */
  async start(consoleUrl?: string): Promise<StartedShop> {
    this.consoleUrl = consoleUrl;
    const { progress, port } = this.options;
    try {
      await this.run.claim((text) => progress.line(text));
      this.run.update({
        phase: 'starting',
        stage: this.stage,
        hasClockFaults: this.options.clockFaults === true,
      });
      this.notify(this.notices);
      refuseOverlappingPorts(this.values, port, this.consolePorts);
      for (const publicPort of publicPorts(this.values, port)) await refuseTakenPort(publicPort, port);
      await announceInspectors(this.values, (text) => progress.line(text));
      if (hasMachines(this.values)) this.machines = this.openMachines();
      return await this.startParts();
    } catch (error) {
      const cause = await this.supervisor.findFirstCause(error);
      await this.stop();
      throw cause;
    }
  }

  /** Stops all processes in order. */
  stop(): Promise<void> {
    this.ending ??= this.stopParts();
    return this.ending;
  }

  /** The stage that serves the requests. */
  get stage(): number {
    return (this.parts?.current.values ?? this.values).stage.number;
  }

  /** The options that would restart the shop with its current stage and values, including changes made by `evolve`. */
  get currentOptions(): LocalShopOptions {
    const own = this.evolver?.own ?? this.options.own;
    return { ...atOtherStage(this.options, this.stage), own, complete: this.parts?.current.values };
  }

  /** Throws a Failure if this shop cannot start, and changes nothing. Call it before stopping the shop's old processes. */
  async check(): Promise<void> {
    const { port } = this.options;
    await this.checkServers();
    const former = readRunRecord(this.state);
    if (former === undefined) return;
    const freed = [Number(URL.parse(former.url)?.port), ...former.processes.map((one) => one.port)];
    for (const one of publicPorts(this.values, port))
      if (!freed.includes(one)) await refuseTakenPort(one, port);
  }

  get isEvolving(): boolean {
    return this.evolver?.isBusy === true;
  }

  get hasStopped(): boolean {
    return this.ending !== undefined;
  }

  /** Kills all processes at once. */
  kill(): void {
    this.supervisor.killAll();
  }

  /** The console starts beside the shop, so its port may still look free. */
  private get consolePorts(): number[] {
    return this.consoleUrl === undefined ? [] : [Number(new URL(this.consoleUrl).port)];
  }

  /** Throws a Failure if the servers do not fit the existing data or this machine. Returns notices; changes nothing. */
  private async checkServers(): Promise<string[]> {
    const { values, state, external } = this;
    if (!external?.hasDatabase) await refuseTooManyServers(dataFolderOf(state), values);
    return checkExistingData(values, state, external);
  }

  private async startParts(): Promise<StartedShop> {
    const { progress, port, runOptions = '' } = this.options;
    const folders = prepareDataFolders(this.state, findSystemUser());
    this.notify(await this.checkServers());
    const plan = await this.plan();
    const { state, values, supervisor, url, consoleUrl, network, external } = this;
    if (this.options.clockFaults === true)
      this.clocks = new ShiftedClocks(await prepareFaketime(progress), state, folders.dataFolder);
    const site = {
      state,
      folders,
      supervisor,
      progress,
      port,
      url,
      consoleUrl,
      runOptions,
      network,
      external,
      areSeparated: (one: string, other: string) => this.serverActions?.areSeparated(one, other) === true,
    };
    const parts = new ShopParts(site, { values, plan });
    const planned = parts.current;
    this.parts = parts;
    const storeEnvironment = await parts.prepareStore(values);
    progress.line(describeOpenedData(state, values));
    await this.startTcpProxy(plan);
    // The members of the store need no database, and start beside it.
    const store = parts.startStore(planned);
    // Its failure is thrown where the services wait for it.
    store.catch(() => undefined);
    const clusters = await (external?.hasDatabase
      ? progress.step('your PostgreSQL', () => external.checkDatabases(plan.databases)).then(() => [])
      : parts.clusters.start(parts.databaseContext(planned), plan.clusters));
    await endRecordedStep(parts);
    const settings = settingsToRestore(state, values);
    // The replicas start beside the services, which wait for a replica before their first write.
    await Promise.all([
      clusters.length > 0 && progress.step('replicas', () => startReplicas(clusters)),
      parts.startRedis(planned).then(() => this.startServices(parts, storeEnvironment, store)),
    ]);
    if (values.frontDoor.enabled) await progress.step('nginx', () => parts.frontDoor.serve(planned));
    await waitUntilWritable(parts.current.plan.services);
    const client = new FrontDoorClient(onLoopback(this.url));
    const users = await progress.step('users', () => seedUsers(this.state, client));
    const otherData = await finishStart(parts, settings, this.requested);
    await this.acceptActions(parts);
    await waitUntilWritable(parts.current.plan.services);
    this.startMachines();
    this.run.update({ phase: 'ready' });
    const [, ...otherPorts] = publicPorts(this.values, port);
    const otherUrls = otherPorts.map((other) => `http://localhost:${other}`);
    const { number: stage, name: stageName } = this.values.stage;
    return { url: this.url, otherUrls, stage, stageName, users, otherData };
  }

  private async plan(): Promise<ShopPlan> {
    const { values, options } = this;
    const taken = [...reservedPorts(values, options.port), ...this.consolePorts];
    const others = await findFreePorts(portsNeeded(values), taken);
    const primaryOf = (cluster: string): string | undefined =>
      readClusterRecord(recordPathOf(this.state.clusterRecordPath, cluster))?.primary;
    const plan = planShop(values, { frontDoor: options.port, others }, primaryOf);
    if (!values.postgres.networkFaults) return plan;
    this.network = await ProxiedNetwork.open(plan, values.frontDoor.enabled, [...taken, ...others]);
    return this.network.plan;
  }

  private openMachines(): LocalMachines {
    return new LocalMachines({
      state: this.state,
      supervisor: this.supervisor,
      values: () => this.parts?.current.values ?? this.values,
      isPaused: (pid) => this.serverActions?.isPaused(pid) === true,
      onChange: (machines) => this.run.update({ machines }),
      onLine: (text) => this.options.progress.line(text),
    });
  }

  private startMachines(): void {
    if (this.hasStopped) return;
    this.machines?.start();
    const text = describeMachines(this.machines?.record);
    if (text !== undefined) this.options.progress.line(`✓ ${text}`);
  }

  private async acceptActions(parts: ShopParts): Promise<void> {
    const { supervisor, network, options } = this;
    const { adminToken, frontDoor } = parts;
    const proxy = network && new TcpProxyClient(network.controlPort, adminToken);
    const actions = new ServerActions({
      supervisor,
      proxy,
      clocks: this.clocks,
      get drains() {
        return frontDoor.drains;
      },
    });
    this.serverActions = actions;
    void new HungServers(parts, actions).watch(() => this.hasStopped);
    this.evolver = new Evolver(parts, {
      values: options,
      allowsUnfenced: options.allowsUnfenced === true,
      restart: options.restart,
      onChange: () => this.recordTargets(parts),
    });
    const releaser = new Releaser(parts, this.evolver, () => this.recordTargets(parts));
    this.actions = await serveActions(actions, adminToken, this.evolver, this.machines, releaser, frontDoor);
    this.recordTargets(parts);
  }

  private recordTargets({ current }: ShopParts): void {
    if (this.actions === undefined || this.hasStopped) return;
    const targets = this.supervisor.planned().flatMap(({ name, kind, port }) => {
      const service = current.plan.services.find((one) => one.name === name)?.service ?? kind;
      return kind === 'tcp-proxy' ? [] : [{ name, kind, port, service }];
    });
    this.run.update({ stage: this.stage, acts: { port: this.actions.port, targets } });
  }

  private notify(notices: readonly string[]): void {
    for (const notice of notices) this.options.progress.line(`! ${notice}`);
  }

  private async startTcpProxy({ members, store }: ShopPlan): Promise<void> {
    if (this.network === undefined) return;
    const { controlPort, proxies: others } = this.network;
    const plan = planTcpProxy({ state: this.state, members, store, controlPort, others });
    await this.options.progress.step('tcp-proxy', () => this.supervisor.start([plan]));
  }

  private async startServices(
    parts: ShopParts,
    storeEnvironment: Record<string, string>,
    store: Promise<void>,
  ): Promise<void> {
    const { services } = parts.current.plan;
    const plans = parts.planServices(parts.current, storeEnvironment);
    const start = (chosen: readonly ProcessPlan[], title: string): Promise<void> =>
      this.options.progress.step(title, (report) => this.supervisor.start(chosen, report));
    // The database failover starts first. In parallel with all other services it would get too little CPU
    // time to monitor the primary.
    const first = plans.filter((_, index) => services[index]?.service === 'database-failover');
    await Promise.all([store, first.length > 0 && start(first, 'database-failover')]);
    const rest = plans.filter((plan) => !first.includes(plan));
    await start(rest, rest.length === 1 ? 'the shop, one process' : `services, ${rest.length} processes`);
  }

  private async stopParts(): Promise<void> {
    this.run.update({ phase: 'stopping', acts: undefined });
    this.machines?.close();
    if (this.isEvolving) await this.evolver?.stop();
    this.supervisor.close();
    this.parts?.clusters.close();
    this.parts?.frontDoor.close();
    await this.actions?.close();
    const timer = setTimeout(() => this.kill(), wholeStopMs);
    for (const kind of stopOrder) {
      const names = this.supervisor.names(kind);
      const first = names.filter((name) => this.parts?.clusters.primaries.includes(name));
      // A primary ends first, so that its replicas receive its complete log.
      await this.supervisor.stop(first, gracefulStopMs[kind]);
      await this.supervisor.stop(names, gracefulStopMs[kind]);
    }
    clearTimeout(timer);
    if (this.options.run === undefined) this.run.release();
  }
}

async function startReplicas(clusters: readonly StartedCluster[]): Promise<void> {
  await Promise.all(clusters.map((cluster) => cluster.startReplicas()));
}
