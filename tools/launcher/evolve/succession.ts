import { availableParallelism } from 'node:os';

import { errorCode } from '#client/error-code.js';
import { Failure } from '#client/failure.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import { internalOrdersPrefix, type GateChange } from '#contract/gate.js';
import type { PlannedService, PlannedStage } from '../plan.js';
import { aloneServer } from '../postgres/server.js';
import { growCluster } from '../postgres/start-database.js';
import type { ProcessPlan } from '../process-supervisor.js';
import type { ShopParts } from '../shop-parts.js';
import { setFailoverMode } from './failover-mode.js';

const stopTimeoutMs = 10_500;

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
    readonly to: PlannedStage,
  ) {
    this.from = shop.current;
    this.before = shop.site.supervisor.planned();
  }

  async startNext(report: (text: string) => void, signal: AbortSignal): Promise<void> {
    const { shop, from, to } = this;
    const storeEnvironment = await shop.prepareStore(to.values);
    if (from.plan.members.length < to.plan.members.length) {
      report('cloning the replicas');
      const cluster = await growCluster(shop.databaseContext(to));
      shop.servers = cluster.servers;
      await setFailoverMode(shop, from, 'cold');
      await cluster.startReplicas();
    }
    if (from.plan.redisPort === undefined) await shop.startRedis(to);
    if (from.plan.store.length === 0) await shop.startStore(to);
    this.incoming = shop.planServices(to, storeEnvironment);
    const added = to.plan.services.filter((one) => !from.plan.services.includes(one));
    const rank = ({ service }: PlannedService): number => [...startOrder, service].indexOf(service);
    const waiting = added.toSorted((one, other) => rank(one) - rank(other));
    // One core stays free for the customers.
    const isOpen = from.plan.services.every(({ name }) => shop.site.supervisor.has(name));
    const maxConcurrent = Math.max(1, availableParallelism() - (isOpen ? 1 : 0));
    while (waiting.length > 0) {
      signal.throwIfAborted();
      report(`${added.length - waiting.length} of ${added.length} processes`);
      const names = waiting.splice(0, maxConcurrent).map(({ name }) => name);
      const plans = this.incoming.filter(({ name }) => names.includes(name));
      await shop.site.supervisor.start(plans.map((plan) => ({ ...plan, name: `${plan.name}.next` })));
    }
    // The store of an earlier run may have brought its own mode.
    if (added.some(({ service }) => service === 'database-failover')) await setFailoverMode(shop, to, 'cold');
    report(`${added.length} ${added.length === 1 ? 'process' : 'processes'}`);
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
      // Without a token, this order is rejected before it has any effect.
      if (['monolith', 'order'].includes(service))
        await client.call({ method: 'POST', path: '/api/orders', body: {} });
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

  /** Continues a PENDING order in an old process. */
  async resumeOrder(id: string): Promise<void> {
    const instance = this.gated.find(({ service }) => service === 'order' || service === 'monolith');
    const client = new FrontDoorClient(`http://127.0.0.1:${instance?.httpPort}`, {
      'x-consistency': 'strong',
    });
    const answer = await client.call({
      method: 'POST',
      path: `${internalOrdersPrefix}/${id}/resume`,
      token: this.shop.adminToken,
    });
    if (answer.kind === 'answer' && answer.status >= 400 && answer.status < 500)
      throw new Failure(
        `The half-done order ${id} could not be resumed: ${instance?.name} responds ${answer.status}.`,
      );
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

  /** Ends all that `startNext` has started. Idempotent. */
  async removeNext(): Promise<void> {
    const { shop, before, from } = this;
    const { supervisor } = shop.site;
    const alone = before.find(({ name }) => name === aloneServer);
    const isNew = ({ name }: ProcessPlan): boolean => !before.some((one) => one.name === name);
    const added = supervisor.planned().filter(isNew);
    const namesOf = (plans: ProcessPlan[]): string[] => plans.map(({ name }) => name);
    await supervisor.remove(namesOf(added.filter(({ kind }) => kind === 'service')), stopTimeoutMs);
    if (alone !== undefined) {
      shop.servers?.close();
      shop.servers = undefined;
      const primary = added.find(({ port }) => port === from.plan.postgresPort);
      if (primary !== undefined) supervisor.rename(primary.name, alone);
    }
    await supervisor.remove(namesOf(supervisor.planned().filter(isNew)), stopTimeoutMs);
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
