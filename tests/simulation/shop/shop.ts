import type { CommitProtocolName } from '#protocols/commit/catalogue.js';
import type { BranchReply, BranchRequest } from '#generated/tristate/participant/v1/participant.js';
import type { Outcome } from '#protocols/commit/messages.js';
import { toPhase } from '#service-kit/participant/branch-message.js';
import type { Random } from '#simulator/kernel/random.js';
import { SimulatedProcess } from '#simulator/kernel/simulated-process.js';
import type { World } from '#simulator/kernel/world.js';
import { Laws } from '../laws/laws.js';
import type { BranchChannels } from './branch-channels.js';
import { CoordinatorDatabase } from './coordinator-database.js';
import { CoordinatorProcess } from './coordinator-process.js';
import type { ShopPlan, Wish } from './draw-shop.js';
import { OrderDesk, type OrderAnswer, type OrderBook } from './order-desk.js';
import { branchNames, gidOf, indexOfGid, orderBranch, toSent, type Transaction } from './orders-to-place.js';
import { ParticipantDatabase } from './participant-database.js';
import { ParticipantProcess } from './participant-process.js';

/** Maximum of retries by a customer without a final response, under the same key. */
const maxRequests = 3;
const askAgainMs = 2_500;

/**
 * The complete shop: coordinators, participants, order services and customers, connected by the simulated
 * network.
 */
export class Shop implements OrderBook {
  readonly transactions: Transaction[] = [];
  readonly laws: Laws;
  readonly log: CoordinatorDatabase;
  readonly coordinators: CoordinatorProcess[] = [];
  readonly databases: ParticipantDatabase[];
  private readonly participants: ParticipantProcess[][];
  private readonly desks: OrderDesk[];
  /** Endpoint for customers. It never fails, and can reach both sides of a partition. */
  private readonly customers = new SimulatedProcess('customers', false);
  private readonly gidOfKey = new Map<number, number>();
  private readonly placedAtMs: number[] = [];
  private customersWaiting = 0;

  constructor(
    private readonly world: World,
    private readonly random: Random,
    private readonly protocol: CommitProtocolName,
    private readonly plan: ShopPlan,
  ) {
    const rows = plan.opening.map((opening) => opening.length);
    this.laws = new Laws(
      this.transactions,
      rows,
      () => world.disturbances,
      (violation) => world.fail(violation),
    );
    this.log = new CoordinatorDatabase(world, (write, term) => this.laws.recordWritten(write, term));
    world.add(this.log.server);
    for (let number = 1; number <= plan.coordinators; number++)
      this.coordinators.push(this.newCoordinator(number));
    this.databases = branchNames.map(
      (_, branch) =>
        new ParticipantDatabase(world, branch, plan.opening[branch] ?? [], this.transactions, this.laws),
    );
    this.participants = this.databases.map((database) => this.newParticipants(database));
    this.desks = (this.participants[orderBranch] ?? []).map(
      ({ process }) => new OrderDesk(world, process, this, (...call) => this.execute(...call)),
    );
    this.laws.observe(this.databases, this.log);
  }

  /** Starts all processes and customers. */
  open(): void {
    this.customers.isUp = true;
    for (const { process } of this.coordinators) this.world.start(process);
    for (const { process } of this.participants.flat()) this.world.start(process);
    for (const wish of this.plan.wishes) {
      this.want(wish);
      if (wish.isTwin) this.want(wish);
    }
  }

  /** True if no request is in flight, and nothing is open, locked or reserved. */
  get isQuiet(): boolean {
    return this.laws.pending.size === 0 && this.unsettled() === undefined;
  }

  /** Reasons why the shop still has work, except pending orders. */
  unsettled(): string | undefined {
    if (this.customersWaiting > 0) return `${this.customersWaiting} customers wait`;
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

  /** Transactions whose log contains a divergence without a repair. */
  divergences(): number[] {
    const { log } = this;
    return this.transactions.flatMap(({ gid }) =>
      log.has(gid, 'diverged') && !log.has(gid, 'repaired') ? [gid] : [],
    );
  }

  /** Repairs a diverged transaction like an operator. */
  repair(gid: number): void {
    this.coordinators.find(({ isActive }) => isActive)?.repair(gidOf(gid));
  }

  record(key: number): { gid: number; isNew: boolean } {
    const known = this.gidOfKey.get(key);
    if (known !== undefined) return { gid: known, isNew: false };
    const gid = this.add(key);
    this.gidOfKey.set(key, gid);
    return { gid, isNew: true };
  }

  /** Creates the row for a new order. */
  add(key: number): number {
    const gid = this.transactions.length;
    const portions = this.plan.wishes[key]?.portions ?? [];
    this.transactions.push({ gid, key, protocol: this.protocol, portions });
    this.placedAtMs[gid] = this.world.nowMs;
    this.laws.orderPlaced(gid);
    this.world.logLine(`order ${key} is recorded as ${gid}`);
    return gid;
  }

  statusOf(gid: number): OrderAnswer['answer'] {
    if (this.laws.pending.has(gid)) return 'pending';
    return this.laws.statesOf(gid)[orderBranch] === 'applied' ? 'committed' : 'aborted';
  }

  unfinished(beforeMs: number): number[] {
    return [...this.laws.pending].filter((gid) => (this.placedAtMs[gid] ?? Infinity) <= beforeMs);
  }

  private newCoordinator(number: number): CoordinatorProcess {
    const send = (from: BranchChannels, request: BranchRequest): void =>
      this.sendToParticipant(from, request);
    return new CoordinatorProcess(this.world, this.log, `coordinator-${number}`, send, this.laws);
  }

  private newParticipants(database: ParticipantDatabase): ParticipantProcess[] {
    const name = branchNames[database.branch] ?? '';
    const send = (from: ParticipantProcess, reply: BranchReply): void => this.sendToCoordinators(from, reply);
    return Array.from(
      { length: this.plan.copies },
      (_, index) => new ParticipantProcess(this.world, database, `${name}-${index + 1}`, send, this.laws),
    );
  }

  private sendToParticipant(from: BranchChannels, request: BranchRequest): void {
    const phase = toPhase(request.phase);
    if (phase !== undefined) this.laws.messageSent(indexOfGid(request.gid), phase, request.term);
    const copies = this.participants[request.branch] ?? [];
    const to = copies[copies.length > 1 ? this.random.below(copies.length) : 0];
    if (to === undefined) return;
    const { process } = from.life;
    const reply = (answer: BranchReply): void =>
      this.world.send(to.process, process, () => from.receive(answer));
    this.world.send(process, to.process, () => to.receive(request, reply));
  }

  private sendToCoordinators(from: ParticipantProcess, reply: BranchReply): void {
    for (const { process, openChannels } of this.coordinators) {
      if (openChannels !== undefined)
        this.world.send(from.process, process, () => openChannels.receive(reply));
    }
  }

  /**
   * Only a process that considers itself the active coordinator keeps its streams open. After a pause, there
   * can be two.
   */
  private execute(
    from: SimulatedProcess,
    gid: number,
    resumed: boolean,
    reply: (outcome: Outcome) => void,
  ): void {
    const active = this.coordinators.filter(({ isActive, process }) => isActive && process.isUp);
    const to = active[this.random.below(active.length)];
    const request = to?.openStream();
    const transaction = this.transactions[gid];
    if (to === undefined || request === undefined || transaction === undefined) return;
    this.world.send(from, to.process, () =>
      request(toSent(transaction), resumed, (outcome) =>
        this.world.send(to.process, from, () => reply(outcome)),
      ),
    );
  }

  private want(wish: Wish): void {
    this.customersWaiting += 1;
    this.world.plan(undefined, wish.atMs, () => this.request(wish.key, 1));
  }

  private request(key: number, attempt: number): void {
    const desk = this.desks[this.random.below(this.desks.length)];
    if (desk === undefined) return;
    let isOver = false;
    const stopWaiting = this.world.startTimer(undefined, askAgainMs, () => {
      isOver = true;
      if (attempt < maxRequests) this.request(key, attempt + 1);
      else this.customersWaiting -= 1;
    });
    this.world.send(this.customers, desk.process, () =>
      desk.place(key, ({ gid, answer }) =>
        this.world.send(desk.process, this.customers, () => {
          if (answer === 'pending') return;
          this.laws.customerTold(gid, key, answer);
          if (isOver) return;
          isOver = true;
          stopWaiting();
          this.customersWaiting -= 1;
        }),
      ),
    );
  }
}
