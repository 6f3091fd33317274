import { readFileSync } from 'node:fs';

import type { Progress } from '#bootstrap/progress.mjs';
import type { FrontDoor } from '#nginx/front-door.js';
import type { UpstreamServer } from '#nginx/upstream.js';
import { readClusterRecord } from '#database/postgres/cluster-record.js';
import { fullWeight } from '#protocols/balancing/strategy.js';

import { Failure } from '#client/failure.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import { onLoopback } from '#client/on-loopback.js';
import { seedUsers, type SeededUser } from './users.js';
import { prepareDataFolders, type DataFolders } from './data-folder.js';
import { prepareExternalStore } from './external-store.js';
import { watchFrontDoor, type FrontDoorWatch } from './front-door-watch.js';
import { planNginx } from './nginx.js';
import {
  memberNames,
  planShop,
  portsNeeded,
  publicPorts,
  type PlannedService,
  type ShopPlan,
} from './plan.js';
import { findFreePorts, probePort } from './ports.js';
import type { Servers } from './postgres/servers.js';
import { startDatabase } from './postgres/start-database.js';
import { planRedis } from './redis.js';
import { OwnRun } from './own-run.js';
import { serveActs, type ServedActs } from './serve-acts.js';
import { ServerActs } from './server-acts.js';
import { planService } from './services.js';
import { planStoreMember, storeUrls } from './store.js';
import { openStateFolder, type StateFolder } from './state-folder.js';
import { ProcessSupervisor } from './process-supervisor.js';
import { findSystemUser } from './system-user.js';
import type { Values } from './topology.js';
import { addedServices, declarationsOf } from './values/declared-services.js';
import { checkDatabases, setAsideResizedStore } from './existing-data.js';
import { existingRoles } from './postgres/roles.js';
import { shopValues, type ShopValuesOptions } from './shop-values.js';
import { applyStoredSettings } from './stored-settings.js';
import { planTcpProxy } from './tcp-proxy/plan-tcp-proxy.js';
import { ProxiedNetwork } from './tcp-proxy/proxied-network.js';
import { TcpProxyClient } from './tcp-proxy/tcp-proxy-client.js';

export interface LocalShopOptions extends ShopValuesOptions {
  readonly port: number;
  readonly stateFolder: string;
  readonly progress: Progress;
  /** NODE_OPTIONS of the services, for a profiler. */
  readonly nodeOptions?: string;
  /** Record of a launcher whose run lasts longer than this shop. Absent: the shop has its own. */
  readonly run?: OwnRun;
}

export interface StartedShop {
  readonly url: string;
  /** URLs of the other instances, if clients choose one. */
  readonly otherUrls: readonly string[];
  readonly stage: number;
  readonly stageName: string;
  readonly users: readonly SeededUser[];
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
const maxTcpPort = 65_535;
const stopOrder = ['nginx', 'service', 'store', 'postgres', 'redis', 'tcp-proxy'] as const;

/** Shop that runs on this machine, started by this process. */
export class LocalShop {
  readonly state: StateFolder;
  readonly stage: number;
  private readonly values: Values;
  private readonly notices: readonly string[];
  private readonly supervisor: ProcessSupervisor;
  private readonly url: string;
  private readonly run: OwnRun;
  private consoleUrl: string | undefined;
  /** Only for a database cluster, after its start. */
  private servers: Servers | undefined;
  private frontDoorWatch: FrontDoorWatch | undefined;
  /** Only with network faults. */
  private network: ProxiedNetwork | undefined;
  private acts: ServedActs | undefined;
  private ending: Promise<void> | undefined;

  constructor(private readonly options: LocalShopOptions) {
    const { port, stateFolder, progress } = options;
    const { values, notices } = shopValues(options);
    this.values = values;
    this.notices = notices;
    this.stage = values.stage.number;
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
      this.run.update({ phase: 'starting', stage: this.stage });
      this.notify(this.notices);
      const doors = publicPorts(this.values, port);
      if (doors.some((one) => this.consolePorts.includes(one)))
        throw new Failure(
          `The instances need the ports ${port} to ${doors.at(-1)}. Choose a --console-port outside of them.`,
        );
      for (const one of doors) await refuseTakenPort(one, port);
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

  private async startParts(): Promise<StartedShop> {
    const { progress, port } = this.options;
    const folders = prepareDataFolders(this.state, findSystemUser());
    const plan = await this.plan();
    const { state, values, supervisor } = this;
    const { external, user, prefix } = values.store;
    const storeEnvironment = await prepareExternalStore({ state, ...folders }, external, {
      ...process.env,
      ...(user !== '' && { TRISTATE_STORE_USER: user }),
      ...(prefix !== '' && { TRISTATE_STORE_PREFIX: prefix }),
    });
    this.notify(checkDatabases(values, plan.databases, existingRoles(state)));
    this.notify(setAsideResizedStore(folders.dataFolder, values.store.replicas));
    await this.startTcpProxy(plan);
    // The members of the store need no database, and start beside it.
    const store = this.startStore(folders, plan);
    const [cluster] = await Promise.all([
      startDatabase({ state, folders, values, plan, supervisor, progress }),
      store,
    ]);
    this.servers = cluster?.servers;
    // Services write at their start, and a synchronous commit needs a replica. Otherwise the services start before
    // any clone, which keeps the disk busy.
    if (cluster?.isSynchronous) await progress.step('replicas', cluster.startReplicas);
    const later = cluster?.isSynchronous ? undefined : cluster;
    const replicas = later?.servers.mustClone === false ? later.startReplicas() : undefined;
    await this.startRedis(folders, plan);
    await this.startServices(plan, storeEnvironment);
    await this.startNginx(folders, plan);
    if (later) await progress.step('replicas', () => replicas ?? later.startReplicas());
    const client = new FrontDoorClient(onLoopback(this.url));
    const users = await progress.step('users', () => seedUsers(this.state, client));
    const own = this.options.own?.values ?? {};
    await applyStoredSettings(client, { state, values, own, onLine: (text) => progress.line(text) });
    await this.acceptDisturbances(plan);
    this.run.update({ phase: 'ready' });
    const [, ...otherPorts] = publicPorts(this.values, port);
    const otherUrls = otherPorts.map((other) => `http://localhost:${other}`);
    const { number: stage, name: stageName } = this.values.stage;
    return { url: this.url, otherUrls, stage, stageName, users };
  }

  private async plan(): Promise<ShopPlan> {
    const { values, options } = this;
    const taken = [...publicPorts(values, options.port), ...this.consolePorts];
    const others = await findFreePorts(portsNeeded(values), taken);
    const plan = planShop(values, { frontDoor: options.port, others }, this.memberNames());
    if (!values.postgres.networkFaults) return plan;
    this.network = await ProxiedNetwork.open(plan, values.frontDoor.enabled, [...taken, ...others]);
    return this.network.plan;
  }

  private async acceptDisturbances({ services }: ShopPlan): Promise<void> {
    const { supervisor, network } = this;
    const adminToken = readFileSync(this.state.adminTokenPath, 'utf8').trim();
    const proxy = network && new TcpProxyClient(network.controlPort, adminToken);
    const acts = new ServerActs({ supervisor, proxy, drains: this.frontDoorWatch?.drains });
    this.acts = await serveActs(acts, adminToken);
    const targets = supervisor.planned().flatMap(({ name, kind, port }) => {
      const service = services.find((one) => one.name === name)?.service ?? kind;
      return kind === 'tcp-proxy' ? [] : [{ name, kind, port, service }];
    });
    this.run.update({ acts: { port: this.acts.port, targets } });
  }

  private notify(notices: readonly string[]): void {
    for (const notice of notices) this.options.progress.line(`! ${notice}`);
  }

  private memberNames(): string[] {
    return memberNames(
      this.values.postgres.replicas,
      readClusterRecord(this.state.clusterRecordPath)?.primary,
    );
  }

  private async startTcpProxy({ members, store }: ShopPlan): Promise<void> {
    if (this.network === undefined) return;
    const { controlPort, proxies: others } = this.network;
    const plan = planTcpProxy({ state: this.state, members, store, controlPort, others });
    await this.options.progress.step('tcp-proxy', () => this.supervisor.start([plan]));
  }

  private async startStore(folders: DataFolders, { store }: ShopPlan): Promise<void> {
    if (store.length === 0) return;
    const { state, values } = this;
    const plans = store.map((member) => planStoreMember(member, { state, folders, store, values }));
    await this.supervisor.start(plans);
    this.options.progress.line(`✓ store, ${plans.length} members`);
  }

  private async startRedis(folders: DataFolders, { redisPort }: ShopPlan): Promise<void> {
    if (redisPort === undefined) return;
    const settings = { port: redisPort, maxMemoryMb: this.values.redis.maxMemoryMb };
    await this.options.progress.step('Redis', () => this.supervisor.start([planRedis(folders, settings)]));
  }

  private async startServices(plan: ShopPlan, storeEnvironment: Record<string, string>): Promise<void> {
    const { services, members, postgresPort, redisPort, store } = plan;
    const context = {
      state: this.state,
      values: this.values,
      services,
      url: this.url,
      members,
      postgresPort,
      redisPort,
      storeUrls: storeUrls(this.values, store),
      storeEnvironment,
      nodeOptions: this.options.nodeOptions,
      consoleUrl: this.consoleUrl,
    };
    const start = async (chosen: readonly PlannedService[], title: string): Promise<void> => {
      const plans = chosen
        .map((service) => planService(service, context))
        .map((one) => this.network?.redirect(one) ?? one);
      await this.options.progress.step(title, (report) => this.supervisor.start(plans, report));
    };
    // The database failover starts first. In parallel with all other services it would get too little CPU
    // time to monitor the primary.
    const first = services.filter(({ service }) => service === 'database-failover');
    if (first.length > 0) await start(first, 'database-failover');
    const rest = services.filter((service) => !first.includes(service));
    await start(rest, rest.length === 1 ? 'the shop, one process' : `services, ${rest.length} processes`);
  }

  private async startNginx(folders: DataFolders, { services }: ShopPlan): Promise<void> {
    const { port, progress } = this.options;
    if (!this.values.frontDoor.enabled) return;
    const entranceOf = (address: string): string => this.network?.entranceOf(address) ?? address;
    const upstreams = new Map<string, UpstreamServer[]>();
    for (const { service, httpPort } of services) {
      const server = { address: entranceOf(`127.0.0.1:${httpPort}`), weight: fullWeight };
      upstreams.set(service, [...(upstreams.get(service) ?? []), server]);
    }
    const door = {
      listen: `127.0.0.1:${port}`,
      ...frontDoorOf(this.values),
      consoleUrl: this.consoleUrl,
      upstreams,
    };
    const nginx = planNginx(folders, port, door);
    await progress.step('nginx', () => this.supervisor.start([nginx]));
    this.frontDoorWatch = watchFrontDoor({
      nginx,
      planned: door,
      keepShare: this.values.heartbeat.keepShare,
      services,
      entranceOf,
      state: this.state,
      reload: () => this.supervisor.signal(nginx.name, 'SIGHUP'),
      onLine: (text) => this.options.progress.line(text),
    });
  }

  private async stopParts(): Promise<void> {
    this.run.update({ phase: 'stopping', acts: undefined });
    this.supervisor.close();
    this.servers?.close();
    this.frontDoorWatch?.close();
    await this.acts?.close();
    const timer = setTimeout(() => this.kill(), wholeStopMs);
    for (const kind of stopOrder) {
      const names = this.supervisor.names(kind);
      const first = names.filter((name) => name === this.servers?.primary);
      // The primary ends first, so that the replicas receive its complete log.
      await this.supervisor.stop(first, gracefulStopMs[kind]);
      await this.supervisor.stop(names, gracefulStopMs[kind]);
    }
    clearTimeout(timer);
    if (this.options.run === undefined) this.run.release();
  }
}

/** The settings of nginx that come from the values. */
export function frontDoorOf({
  balancing,
  frontDoor,
  orders,
  overload,
  services,
}: Values): Pick<
  FrontDoor,
  'services' | 'workers' | 'upstreamKeepAlive' | 'trustedProxies' | 'orderDeadlineMs' | 'strategy' | 'limits'
> {
  const { workers, upstreamKeepAlive, trustedProxies } = frontDoor;
  return {
    workers,
    upstreamKeepAlive,
    trustedProxies,
    orderDeadlineMs: orders.deadlineMs,
    strategy: balancing.frontDoor,
    limits: overload,
    services: declarationsOf({ services }),
  };
}

/** @param asked first of the ports, from --port */
async function refuseTakenPort(port: number, asked: number): Promise<void> {
  if (port > maxTcpPort) throw new Failure(`The instances need ports up to ${port}. Choose a lower --port.`);
  const state = await probePort(port);
  if (state === 'in-use') {
    const copies = port === asked ? '' : ' Each instance has its own port, counted from --port.';
    throw new Failure(
      `Cannot start the shop: port ${port} is in use.${copies} Choose another with --port, for example --port ${port + 1}.`,
    );
  }
  if (state === 'forbidden') {
    throw new Failure(`Port ${port} requires root. Choose a --port of 1024 or higher.`);
  }
}
