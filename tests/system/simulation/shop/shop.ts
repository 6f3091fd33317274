import {
  Phase as WirePhase,
  type BranchReply,
  type BranchRequest,
} from '#generated/tristate/participant/v1/participant.js';
import { toPhase } from '#transactions/participant/branch-message.js';
import type { Random } from '../kernel/random.js';
import type { World } from '../kernel/world.js';
import { Invariants } from '../invariants/invariants.js';
import { NoEffectPromises } from '../invariants/no-effect-promises.js';
import type { BranchChannels } from './branch-channels.js';
import { CoordinatorDatabase } from './coordinator-database.js';
import { CoordinatorProcess } from './coordinator-process.js';
import { Customers } from './customers.js';
import type { ShopPlan } from './draw-shop.js';
import { OrderDatabase } from './order-database.js';
import { OrderDesk } from './order-desk.js';
import { branchNames, gidOf, indexOfGid, orderBranch, type Transaction } from './orders-to-place.js';
import { ParticipantDatabase } from './participant-database.js';
import { ParticipantProcess, serviceOf } from './participant-process.js';
import { snapshotOf } from './participant-snapshot.js';
import { SimulatedCluster } from './simulated-cluster.js';
import { isCutOff, sendToCoordinators, sendToParticipant } from './shop-network.js';

/**
 * The complete shop: coordinators, participants, order services and customers, connected by the simulated
 * network.
 */
export class Shop {
  /** By gid. The id of a request whose key was taken leaves a gap. */
  readonly transactions: Transaction[] = [];
  readonly invariants: Invariants;
  readonly log: CoordinatorDatabase;
  readonly coordinators: CoordinatorProcess[] = [];
  readonly databases: ParticipantDatabase[];
  private readonly participants: ParticipantProcess[][];
  readonly customers: Customers;
  /** Those of the branches, then the coordinator's. None if all databases share a cluster. */
  readonly clusters: readonly SimulatedCluster[];
  private readonly promises = new NoEffectPromises();
  private nextGid = 0;

  constructor(
    private readonly world: World,
    private readonly random: Random,
    private readonly plan: ShopPlan,
  ) {
    const rows = plan.opening.map((opening) => opening.length);
    this.invariants = new Invariants(
      this.transactions,
      rows,
      () => world.disturbances,
      (violation) => world.fail(violation),
    );
    this.log = new CoordinatorDatabase(world, (write, term) => this.invariants.recordWritten(write, term));
    world.add(this.log.server);
    for (let number = 1; number <= plan.coordinators; number++)
      this.coordinators.push(this.newCoordinator(number));
    const orders = new OrderDatabase(world, orderBranch, [], this.transactions, this.invariants);
    orders.whenAdded = (gid, key) => this.added(gid, Number(key));
    this.databases = branchNames.map((_, branch) =>
      branch === orderBranch
        ? orders
        : new ParticipantDatabase(
            world,
            branch,
            plan.opening[branch] ?? [],
            this.transactions,
            this.invariants,
          ),
    );
    this.clusters = plan.outages === undefined ? [] : this.newClusters();
    this.participants = this.databases.map((database) => this.newParticipants(database));
    const parts = {
      world,
      database: orders,
      coordinators: this.coordinators,
      invariants: this.invariants,
      promises: this.promises,
      newId: () => gidOf(this.nextGid++),
    };
    const desks = (this.participants[orderBranch] ?? []).map(({ process }) => new OrderDesk(process, parts));
    this.customers = new Customers(world, random, desks);
    this.invariants.observe(this.databases, this.log);
  }

  /** Starts all processes and customers. */
  open(): void {
    for (const { process } of this.coordinators) this.world.start(process);
    for (const { process } of this.participants.flat()) this.world.start(process);
    for (const outage of this.plan.outages ?? []) this.clusters[outage.cluster]?.plan(outage);
    for (const wish of this.plan.wishes) this.customers.want(wish);
  }

  /** True if no request is in flight, and nothing is open, locked or reserved. */
  get isQuiet(): boolean {
    return this.invariants.pending.size === 0 && this.unsettled() === undefined;
  }

  /** Reasons why the shop still has work, except pending orders. */
  unsettled(): string | undefined {
    if (this.customers.waiting > 0) return `${this.customers.waiting} customers wait`;
    const { open } = this.log;
    if (open.size > 0) return `in the log ${[...open].join(', ')} are open`;
    const busy = this.coordinators.find(({ openTransactions }) => openTransactions > 0);
    if (busy !== undefined) return `${busy.process.name} has ${busy.openTransactions} open transactions`;
    for (const { prepared, tried, locks, branch } of this.databases) {
      const name = branchNames[branch] ?? '';
      if (prepared.size > 0) return `${name} has ${[...prepared.keys()].join(', ')} prepared`;
      if (tried.size > 0) return `${name} has ${[...tried].join(', ')} reserved`;
      if (locks.held > 0) return `${name} has ${locks.held} rows locked`;
    }
    return undefined;
  }

  checkPromises(): void {
    this.promises.check(
      (gid) =>
        this.transactions[indexOfGid(gid)] !== undefined && !this.invariants.lostOrders.has(indexOfGid(gid)),
      (gid) => this.invariants.statesOf(indexOfGid(gid)).includes('applied'),
    );
  }

  /** Transactions whose log contains a divergence without a repair. */
  divergences(): number[] {
    const { log } = this;
    return this.transactions.flatMap(({ gid }) =>
      log.has(gid, 'diverged') && !log.has(gid, 'repaired') ? [gid] : [],
    );
  }

  /** Repairs a diverged transaction like an operator. */
  repair(gid: number): void {
    this.coordinators.find(({ activeTerm }) => activeTerm > 0)?.repair(gidOf(gid));
  }

  private added(gid: number, key: number): void {
    const { protocol = 'none', portions = [], isWithdrawn } = this.plan.wishes[key] ?? {};
    this.transactions[gid] = { gid, key, protocol, portions, isWithdrawn };
    this.invariants.orderPlaced(gid);
    this.world.logLine(`key ${key} is recorded as order ${gid}`);
    if (isWithdrawn === true) this.databases[orderBranch]?.execute('order-reject', [gidOf(gid), 'cancelled']);
  }

  private newClusters(): SimulatedCluster[] {
    const { world, log, databases, invariants } = this;
    for (const database of databases)
      database.cluster = new SimulatedCluster(world, branchNames[database.branch] ?? '', () =>
        snapshotOf(database, invariants),
      );
    log.cluster = new SimulatedCluster(world, 'coordinator', () => log.takeSnapshot());
    return [...databases, log].flatMap(({ cluster }) => cluster ?? []);
  }

  private newCoordinator(number: number): CoordinatorProcess {
    const send = (from: BranchChannels, request: BranchRequest): void =>
      this.sendToParticipant(from, request);
    return new CoordinatorProcess(
      this.world,
      this.log,
      `coordinator-${number}`,
      send,
      this.invariants,
      this.plan.maxOpen,
    );
  }

  private newParticipants(database: ParticipantDatabase): ParticipantProcess[] {
    const service = serviceOf(database, this.invariants);
    const send = (from: ParticipantProcess, reply: BranchReply): void =>
      sendToCoordinators(this.world, from, this.coordinators, reply);
    return Array.from(
      { length: this.plan.copies },
      (_, index) => new ParticipantProcess(this.world, service, `${service.name}-${index + 1}`, send),
    );
  }

  private sendToParticipant(from: BranchChannels, request: BranchRequest): void {
    if (request.phase === WirePhase.WAIT) {
      for (const one of this.participants.flat()) sendToParticipant(this.random, from, [one], request);
      return;
    }
    const phase = toPhase(request.phase);
    if (phase !== undefined) this.invariants.messageSent(indexOfGid(request.gid), phase, request.term);
    if (isCutOff(this.world, this.plan, request)) return;
    sendToParticipant(this.random, from, this.participants[request.branch] ?? [], request);
  }
}
