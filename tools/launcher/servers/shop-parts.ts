import { readFileSync } from 'node:fs';

import type { Progress } from '#bootstrap/shared/progress.mjs';
import type { DataFolders } from '../state/data-folder.js';
import { setAsideResizedStore } from './existing-data.js';
import type { ExternalServers } from './external-servers.js';
import { prepareExternalStore } from './external-store.js';
import { LocalFrontDoor } from './local-front-door.js';
import type { PlannedStage } from '../plan/plan.js';
import { LocalClusters } from '../postgres/local-clusters.js';
import type { DatabaseContext } from '../postgres/start-database.js';
import type { ProcessPlan, ProcessSupervisor } from '../supervisor/process-supervisor.js';
import { planRedis, redisPasswordPath } from './redis.js';
import { planService } from './services.js';
import { readOrMakeSecret, type StateFolder } from '../state/state-folder.js';
import { planStoreMember, storeUrls } from './store.js';
import type { ProxiedNetwork } from './tcp-proxy/proxied-network.js';
import type { Values } from '../plan/topology.js';

/** The parts that stay the same from the start of a shop to its stop. */
export interface ShopSite {
  readonly state: StateFolder;
  readonly folders: DataFolders;
  readonly supervisor: ProcessSupervisor;
  readonly progress: Progress;
  readonly port: number;
  readonly url: string;
  readonly consoleUrl: string | undefined;
  /** The options of `up` that are not values, for commands in messages, for example ` --port 9000 --detach`. */
  readonly runOptions: string;
  /** Only with network faults. */
  readonly network: ProxiedNetwork | undefined;
  /** Whether a cut or a partition lies between two processes. */
  readonly areSeparated?: (one: string, other: string) => boolean;
  /** Only with --external. */
  readonly external?: ExternalServers | undefined;
}

/** Starts the parts of a stage: all at the start of a shop, and during `evolve` those that the next stage adds. */
export class ShopParts {
  readonly frontDoor: LocalFrontDoor;
  readonly clusters: LocalClusters;

  /** @param current the stage that serves the requests */
  constructor(
    readonly site: ShopSite,
    public current: PlannedStage,
  ) {
    this.clusters = new LocalClusters(site);
    this.frontDoor = new LocalFrontDoor({
      ...site,
      entranceOf: (address) => site.network?.entranceOf(address) ?? address,
      onLine: (text) => site.progress.line(text),
    });
  }

  get adminToken(): string {
    return readFileSync(this.site.state.adminTokenPath, 'utf8').trim();
  }

  databaseContext(stage: PlannedStage): DatabaseContext {
    const currentDatabases = (cluster: string): readonly string[] | undefined =>
      this.current.plan.clusters.find(({ name }) => name === cluster)?.databases;
    return { ...this.site, ...stage, currentDatabases };
  }

  /** @returns the variables for an external store */
  prepareStore({ store }: Values): Promise<Record<string, string>> {
    const { state, folders } = this.site;
    const { external, user, prefix } = store;
    return prepareExternalStore({ state, ...folders }, external, {
      ...process.env,
      ...(user !== '' && { TRISTATE_STORE_USER: user }),
      ...(prefix !== '' && { TRISTATE_STORE_PREFIX: prefix }),
    });
  }

  async startStore({ values, plan: { store } }: PlannedStage): Promise<void> {
    if (store.length === 0) return;
    const { state, folders, supervisor, progress } = this.site;
    for (const notice of setAsideResizedStore(folders.dataFolder, store.length)) progress.line(`! ${notice}`);
    await supervisor.start(store.map((member) => planStoreMember(member, { state, folders, store, values })));
    progress.line(`✓ store, ${store.length} members`);
  }

  async startRedis({ values, plan: { redisPort } }: PlannedStage): Promise<void> {
    if (redisPort === undefined || this.site.external?.hasRedis) return;
    const { state, folders, supervisor, progress } = this.site;
    const password = readOrMakeSecret(redisPasswordPath(state));
    const settings = { port: redisPort, maxMemoryMb: values.redis.maxMemoryMb, password };
    await progress.step('Redis', () => supervisor.start([planRedis(folders, settings)]));
  }

  /** In the order of `plan.services`. */
  planServices({ values, plan }: PlannedStage, storeEnvironment: Record<string, string>): ProcessPlan[] {
    const { site } = this;
    const context = { ...site, ...plan, values, storeUrls: storeUrls(values, plan.store), storeEnvironment };
    return plan.services
      .map((one) => planService(one, context))
      .map((one) => (site.network ?? site.external)?.redirect(one) ?? one);
  }
}
