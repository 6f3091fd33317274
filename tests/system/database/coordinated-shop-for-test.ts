import { randomUUID } from 'node:crypto';
import type { AddedBranches } from '#contract/declarations.js';
import type { Database } from '#database/postgres/database.js';
import { findFreePorts } from '#launcher/system/ports.js';
import type { CommitProtocolName } from '#protocols/commit/catalogue.js';
import type { Failpoint } from '#protocols/commit/failpoints.js';
import { Callers, hashOfKey } from '#service-kit/auth/callers.js';
import { KnownCallees } from '#service-kit/balancing/known-callees.js';
import type { Failpoints, Hit } from '#service-kit/faults/failpoints.js';
import { GrpcClients } from '#service-kit/grpc/grpc-client.js';
import type { BranchHandler } from '#transactions/participant/branch-handler.js';
import { serveParticipant } from '#transactions/participant/participant-endpoint.js';
import { systemClock } from '#transactions/runtime/clock.js';
import { Trace } from '#service-kit/trace/trace.js';
import { debitAccount } from '#services/account/adapters/debit-account.js';
import { ParticipantChannels } from '#services/coordinator/adapters/participant-channels.js';
import { GroupCommitLog, readLogOnDisk } from '#services/coordinator/adapters/transaction-log.js';
import { serveCoordinator } from '#services/coordinator/api/coordinator.grpc.js';
import { ActiveCoordinator } from '#services/coordinator/domain/active-coordinator.js';
import { openTerm } from '#services/coordinator/open-term.js';
import { reserveStock } from '#services/inventory/adapters/reserve-stock.js';
import { confirmOrder } from '#services/order/adapters/confirm-order.js';
import { CoordinatedExecution } from '#services/order/adapters/stage-10/coordinated-execution.js';
import { CoordinatorChannels } from '#transactions/client/coordinator-channels.js';
import { CoordinatorClient } from '#transactions/client/coordinator-client.js';
import { PostgresOrders } from '#services/order/adapters/orders.js';
import { PlaceOrder } from '#services/order/domain/place-order.js';
import { PriceList } from '#services/order/domain/price-list.js';
import { newBareParticipantForTest } from '../integration/participant-for-test.js';
import {
  newMetricsForTest,
  silent as logger,
  type PostgresForTest,
} from '../integration/postgres-for-test.js';
import { newServerForTest } from '../integration/transports-for-test.js';

const keys = { order: 'o'.repeat(32), coordinator: 'c'.repeat(32), 'control-plane': 'p'.repeat(32) };
const callers = new Callers(
  Object.fromEntries(Object.entries(keys).map(([name, key]) => [name, hashOfKey(key)])),
);

/** Failpoints at which a test holds or drops messages, so that the order of events does not depend on time. */
class Gates implements Failpoints {
  readonly dropping = new Set<Failpoint>();
  private readonly holding = new Map<Failpoint, (gid: string) => Promise<Hit>>();

  /** Resolves when the next transaction waits at the failpoint. */
  hold(point: Failpoint): Promise<{ gid: string; release: () => void }> {
    return new Promise((reached) =>
      this.holding.set(point, (gid) => new Promise((pass) => reached({ gid, release: () => pass('go') }))),
    );
  }

  /** Removes a hold that no transaction has reached. */
  forget(point: Failpoint): void {
    this.holding.delete(point);
  }

  hit(point: Failpoint, { gid }: { gid: string }): Promise<Hit> | undefined {
    const hold = this.holding.get(point);
    this.holding.delete(point);
    return this.dropping.has(point) ? Promise.resolve('drop') : hold?.(gid);
  }
}

/** The order service, a coordinator with room for one transaction, and the real participants, over gRPC. */
export class CoordinatedShopForTest {
  readonly gates = new Gates();
  private readonly parts = {
    failpoints: this.gates,
    trace: new Trace('test'),
    metrics: newMetricsForTest(),
    logger,
  };
  /** Called for each instance of a participant before it listens. */
  extend = (_instance: { service: string; participant; server; sql: Database }): void => undefined;
  /** The addresses of the instances that count as canaries, by service. */
  readonly canaries = {};
  readonly addresses = new Map<string, string[]>();
  private readonly closing: (() => unknown)[] = [];

  /** @param moreOfAccount further handlers of the account service. A second instance lacks them, as in an upgrade. */
  constructor(
    private readonly postgres: PostgresForTest,
    private readonly moreOfAccount: readonly BranchHandler[] = [],
  ) {}

  /** @param added the databases and handlers of further participants, by service */
  async start(added: Record<string, [Database, readonly BranchHandler[]]> = {}) {
    const [inventory, account, order] = [
      await this.startParticipant('inventory'),
      await this.startParticipant('account'),
      await this.startParticipant('order'),
    ];
    // The two instances need separate pools: they prepare different SQL under the same statement name.
    if (this.moreOfAccount.length > 0)
      await this.serve('account', this.postgres.connectAgain(account), [debitAccount]);
    for (const [service, [database, handlers]] of Object.entries(added))
      await this.serve(service, database, handlers);
    const orders = new PostgresOrders(order);
    const prices = new PriceList({ quote: async (skus) => new Map(skus.map((sku) => [sku, 100])) });
    /** Orders one piece for 100. Each request reaches another instance of the order service. */
    const place = (
      accountId: string,
      sku: string,
      protocol: CommitProtocolName,
      more: object = {},
      addedBranches?: AddedBranches,
    ) => {
      const channels = this.connect();
      const request = {
        accountId,
        idempotencyKey: randomUUID(),
        protocol,
        items: [{ sku, quantity: 1 }],
        ...more,
      };
      return new PlaceOrder(
        orders,
        prices,
        new CoordinatedExecution(order, new CoordinatorClient(channels, logger), undefined, addedBranches),
      )
        .place(request, Date.now() + 30_000)
        .then((placed) => (placed.result === 'placed' ? placed.order.status : placed.result))
        .finally(() => channels.close());
    };
    return { inventory, account, order, orders, place, ...(await this.startCoordinator()) };
  }

  /** Streams to the coordinator, which the caller closes. */
  connect(): CoordinatorChannels {
    const addresses = this.addresses.get('coordinator') ?? [];
    return new CoordinatorChannels({ ...this.parts, clients: this.clientsOf('order'), addresses });
  }

  async stop(): Promise<void> {
    for (const close of this.closing.reverse()) await close();
  }

  private async startParticipant(service: 'inventory' | 'account' | 'order') {
    const schema = service === 'order' ? 'orders' : service;
    const database = await this.postgres.open(schema, [schema]);
    const handlers = {
      inventory: [reserveStock(() => undefined)],
      account: [debitAccount, ...this.moreOfAccount],
      order: [confirmOrder],
    };
    await this.serve(service, database, handlers[service]);
    return database;
  }

  async serve(service: string, database: Database, handlers: readonly BranchHandler[]) {
    const participant = newBareParticipantForTest(database, { service, failpoints: this.gates });
    for (const handler of handlers) participant.register(handler);
    const server = newServerForTest('grpc', service, callers);
    this.extend({ service, participant, server, sql: database });
    await serveParticipant(server, participant, logger);
    await this.listen(service, server);
    this.closing.push(() => participant.stop());
  }

  private async startCoordinator() {
    const { parts } = this;
    const sql = await this.postgres.open('coordinator', ['coordinator']);
    const [services, nothing] = [[...this.addresses.keys()], () => undefined];
    const open = (term: number) =>
      openTerm({
        ...parts,
        number: term,
        log: new GroupCommitLog({ ...parts, sql, term, termEnded: nothing }),
        connect: (inbox) =>
          new ParticipantChannels({
            ...parts,
            clients: this.clientsOf('coordinator'),
            services,
            term,
            inbox,
          }),
        depose: nothing,
        maxOpen: 1,
        clock: systemClock,
      });
    // The streams stay open through a takeover, so that a held response still arrives.
    const coordinator = new ActiveCoordinator(open, { resume: nothing, suspend: nothing }, logger);
    const takeOver = async () => {
      const term = (coordinator.termNumber ?? 0) + 1;
      coordinator.leave();
      await coordinator.settle();
      await sql.command('take-over', `UPDATE coordinator.leadership SET term = ${term}`);
      await coordinator.enter(term);
    };
    await takeOver();
    const server = newServerForTest('grpc', 'coordinator', callers);
    serveCoordinator({
      ...parts,
      server,
      coordinator,
      epoch: () => 0,
      retire: nothing,
      readLog: (gid) => readLogOnDisk(sql, gid),
    }).resume();
    await this.listen('coordinator', server);
    this.closing.push(
      () => coordinator.settle(),
      () => coordinator.leave(),
    );
    return { coordinator, log: sql, takeOver };
  }

  private async listen(service: string, server: ReturnType<typeof newServerForTest>): Promise<void> {
    const [port = 0] = await findFreePorts(1);
    await server.listen({ host: '127.0.0.1', port });
    this.addresses.set(service, [...(this.addresses.get(service) ?? []), `127.0.0.1:${port}`]);
    this.closing.push(() => server.close());
  }

  clientsOf(service: keyof typeof keys): GrpcClients {
    return new GrpcClients(
      keys[service],
      this.parts.metrics,
      new KnownCallees(this.addresses, 'round-robin', this.canaries),
      service,
    );
  }
}
