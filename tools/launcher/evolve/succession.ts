import { availableParallelism } from 'node:os';

import { errorCode } from '#client/error-code.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import { serverName } from '#contract/database/cluster-names.js';
import type { GateChange } from '#contract/gate.js';
import type { PlannedService, PlannedStage } from '../plan.js';
import { createClusterRoles, createDatabases } from '../postgres/roles.js';
import { growCluster } from '../postgres/start-database.js';
import type { ProcessPlan } from '../process-supervisor.js';
import type { ShopParts } from '../shop-parts.js';
import { applyClusterSettings, usesStore, writeClusterSettings } from './cluster-settings.js';
import { releaseSingleServers } from './end-step.js';
import { updateEvolveRecord } from './evolve-record.js';
import type { ShopDatabases } from './shop-databases.js';
import type { SettingsByCluster } from './stage-state.js';
import { untilAborted, type Report } from './waits.js';

const stopTimeoutMs = 10_500;
/** Time after which the gates open by themselves, and for their calls outside of a pause. */
export const gateTimeoutMs = 6_000;

/** Each needs only those before it to become ready. Added services follow. */
const startOrder = [
  'database-failover',
  'control-plane',
  'monolith',
  'inventory',
  'account',
  'order',
  'search',
  'coordinator',
];

/** The processes of two stages during a step. Until the switch the new ones are NAME.next, and then the old ones NAME.old. */
export class Succession {
  readonly from: PlannedStage;
  private readonly before: readonly ProcessPlan[];
  private incoming: ProcessPlan[] = [];
  private hasTakenOver = false;

  constructor(
    private readonly shop: ShopParts,
    private readonly databases: ShopDatabases,
    readonly to: PlannedStage,
    private readonly clusterSettings: SettingsByCluster,
  ) {
    this.from = shop.current;
    this.before = shop.site.supervisor.planned();
  }

  /** Creates the databases that the next stage adds to running servers. A new cluster creates its own at its start. */
  async createDatabases(): Promise<void> {
    const { shop, from, to } = this;
    for (const cluster of from.plan.clusters) {
      const next = to.plan.clusters.find(({ name }) => name === cluster.name);
      const services = next?.databases.filter((name) => !cluster.databases.includes(name)) ?? [];
      if (services.length === 0) continue;
      const { port } = shop.clusters.primaryOf(cluster);
      await createDatabases(shop.site.state, port, services);
      const members = next?.members.map(({ name }) => name) ?? [];
      if (members.length > 0) await createClusterRoles(shop.site.state, port, { services, members });
    }
  }

  async startNext(report: Report): Promise<void> {
    const { shop, from, to } = this;
    const { signal } = this.databases;
    const storeEnvironment = await shop.prepareStore(to.values);
    await this.startClusters(report);
    if (from.plan.redisPort === undefined) await untilAborted(shop.startRedis(to), signal);
    if (from.plan.store.length === 0) await untilAborted(shop.startStore(to), signal);
    if (usesStore(to.values)) updateEvolveRecord(shop.site.state, { isSuspendedInStore: true });
    this.incoming = shop.planServices(to, storeEnvironment);
    const added = to.plan.services.filter((one) => !from.plan.services.includes(one));
    const rank = ({ service }: PlannedService): number => [...startOrder, service].indexOf(service);
    const waiting = added.toSorted((one, other) => rank(one) - rank(other));
    // One core stays free for the customers.
    const isOpen = from.plan.services.every(({ name }) => shop.site.supervisor.has(name));
    const maxConcurrent = Math.max(1, availableParallelism() - (isOpen ? 1 : 0));
    while (waiting.length > 0) {
      report(`${added.length - waiting.length} of ${added.length} processes`);
      const batch = waiting.splice(0, maxConcurrent);
      const names = batch.map(({ name }) => name);
      const plans = this.incoming.filter(({ name }) => names.includes(name));
      await untilAborted(
        shop.site.supervisor.start(plans.map((plan) => ({ ...plan, name: `${plan.name}.next` }))),
        signal,
      );
      // The new failover service loads the cluster settings from its store, where they may be left from an earlier run.
      // Overwrite them with the settings of this step.
      if (batch.some(({ service }) => service === 'database-failover'))
        await untilAborted(applyClusterSettings(shop, to, this.clusterSettings), signal);
    }
    report(`${added.length} ${added.length === 1 ? 'process' : 'processes'}`);
  }

  /** Starts new clusters and new replicas, one cluster after the other, so that the customers keep a core. */
  private async startClusters(report: Report): Promise<void> {
    const { shop, from, to } = this;
    const context = shop.databaseContext(to);
    for (const cluster of to.plan.clusters) {
      const running = from.plan.clusters.find(({ name }) => name === cluster.name);
      if (running?.members.length === cluster.members.length) continue;
      report(
        running === undefined ? `starting the cluster ${serverName(cluster.name)}` : 'cloning the replicas',
      );
      const [started] =
        running === undefined
          ? await shop.clusters.start(context, [cluster])
          : [await growCluster(context, cluster)];
      if (started !== undefined) shop.clusters.replicated.set(cluster.name, started.servers);
      writeClusterSettings(shop, cluster.name, this.clusterSettings);
      this.databases.signal.throwIfAborted();
      if (started !== undefined) await untilAborted(started.startReplicas(), this.databases.signal);
    }
  }

  /** All requests that have waited arrive at once. Without this, they would meet cold code and empty pools. */
  async warmUpNext(): Promise<void> {
    const { adminToken: token } = this.shop;
    for (const { service, httpPort } of this.to.plan.services) {
      // A strong read bypasses the cache, which both stages share.
      const client = new FrontDoorClient(`http://127.0.0.1:${httpPort}`, { 'x-consistency': 'strong' });
      await client.call({ method: 'POST', path: '/warm-up', token });
      if (['monolith', 'inventory', 'search'].includes(service))
        await client.call({ method: 'GET', path: '/api/products?pageSize=1' });
    }
  }

  /** The database failover keeps running, since the primary's lease would expire without it. */
  stopFormer(): Promise<void> {
    const names = this.gated.map(({ name }) => name);
    return this.shop.site.supervisor.remove(names, stopTimeoutMs);
  }

  /** @returns whether the change is in force in all old processes that run */
  async changeGates(body: GateChange, timeoutMs: number): Promise<boolean> {
    const call = { method: 'POST', path: '/gate', token: this.shop.adminToken, body, timeoutMs };
    const results = this.gated.map(async ({ httpPort }) => {
      try {
        const response = await new FrontDoorClient(`http://127.0.0.1:${httpPort}`).send(call);
        return (response.body as { isInForce?: boolean }).isInForce === true;
      } catch (error) {
        return error instanceof Error && errorCode(error.cause) === 'ECONNREFUSED';
      }
    });
    return !(await Promise.all(results)).includes(false);
  }

  /** Gives the new processes their names. Idempotent. */
  takeOver(): void {
    if (this.hasTakenOver) return;
    this.hasTakenOver = true;
    const { supervisor } = this.shop.site;
    for (const plan of this.before) {
      if (this.leaving.includes(plan.name))
        supervisor.rename(plan.name, { ...plan, name: `${plan.name}.old` });
    }
    for (const plan of this.incoming)
      supervisor.rename(supervisor.has(plan.name) ? plan.name : `${plan.name}.next`, plan);
    this.shop.current = this.to;
  }

  removeFormer(): Promise<void> {
    const names = this.leaving.map((name) => `${name}.old`);
    return this.shop.site.supervisor.remove(names, stopTimeoutMs);
  }

  /** Their data stays, and `up` opens it read-only. */
  async stopFormerClusters(): Promise<void> {
    for (const { name } of this.from.plan.clusters)
      if (!this.to.plan.clusters.some((cluster) => cluster.name === name))
        await this.shop.clusters.stop(name);
  }

  /** Ends all that `startNext` has started. Idempotent. */
  async removeNext(): Promise<void> {
    const { shop, before, from, to } = this;
    const { supervisor } = shop.site;
    const namesOfNew = (kind?: string): string[] =>
      supervisor
        .planned()
        .filter(
          (plan) =>
            !before.some(({ name }) => name === plan.name) && (kind === undefined || plan.kind === kind),
        )
        .map(({ name }) => name);
    await supervisor.remove(namesOfNew('service'), stopTimeoutMs);
    // Before the replicas end, since commits would wait for them.
    await releaseSingleServers(shop, this.databases);
    for (const { name } of to.plan.clusters) {
      const former = from.plan.clusters.find((cluster) => cluster.name === name);
      const servers = shop.clusters.replicated.get(name);
      const alone = before.find((plan) => plan.name === serverName(name));
      if (former === undefined) await shop.clusters.stop(name);
      if (alone === undefined) continue;
      servers?.close();
      shop.clusters.replicated.delete(name);
      const primary = supervisor.planned().find(({ port }) => port === former?.port);
      if (primary !== undefined) supervisor.rename(primary.name, alone);
    }
    await supervisor.remove(namesOfNew(), stopTimeoutMs);
  }

  /** Starts the processes that `stopFormer` has ended. */
  async restartFormer(): Promise<void> {
    const { supervisor } = this.shop.site;
    await supervisor.start(this.before.filter(({ name }) => !supervisor.has(name)));
  }

  private get gated(): PlannedService[] {
    return this.from.plan.services.filter(({ service }) => service !== 'database-failover');
  }

  private get leaving(): string[] {
    return this.from.plan.services
      .filter((one) => !this.to.plan.services.includes(one))
      .map(({ name }) => name);
  }
}
