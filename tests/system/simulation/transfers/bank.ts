import { maxAmountMinor } from '#contract/account/schemas.js';
import type { BranchReply, BranchRequest } from '#generated/tristate/participant/v1/participant.js';
import type { TransferRequest } from '#services/account/transfers/domain/send-transfer.js';
import type { Random } from '../kernel/random.js';
import type { World } from '../kernel/world.js';
import type { BranchChannels } from '../shop/branch-channels.js';
import { CoordinatorDatabase } from '../shop/coordinator-database.js';
import { CoordinatorProcess } from '../shop/coordinator-process.js';
import { Customers, type Desk } from '../shop/customers.js';
import type { ShopPlan, Wish } from '../shop/draw-shop.js';
import { gidOf, indexOfGid } from '../shop/orders-to-place.js';
import { ParticipantProcess } from '../shop/participant-process.js';
import { isCutOff, sendToCoordinators, sendToParticipant } from '../shop/shop-network.js';
import { AccountDatabase } from './account-database.js';
import { accountService, TransferDesk } from './transfer-desk.js';
import { TransferInvariants } from './transfer-invariants.js';

/** They send to each other. */
const senders = 3;
/** It only receives, and has room for few cents. */
const fullAccount = gidOf(senders);
const nothing = (): void => undefined;

/** Coordinators, instances of the account service, and customers who transfer the amounts of a plan's orders. */
export class Bank {
  readonly log: CoordinatorDatabase;
  readonly accounts: AccountDatabase;
  readonly invariants: TransferInvariants;
  readonly customers: Customers;
  private readonly coordinators: CoordinatorProcess[];
  private readonly instances: ParticipantProcess[];

  constructor(
    private readonly world: World,
    random: Random,
    private readonly plan: ShopPlan,
  ) {
    const amounts = plan.opening.flat();
    const opening = new Map(
      Array.from({ length: senders }, (_, row) => [gidOf(row), amounts[row % amounts.length] ?? 0]),
    ).set(fullAccount, maxAmountMinor - 3);
    this.log = new CoordinatorDatabase(world, nothing);
    world.add(this.log.server);
    this.accounts = new AccountDatabase(world, opening, () => this.invariants.checkRows());
    this.invariants = new TransferInvariants(this.accounts, this.log, opening, (violation) =>
      world.fail(violation),
    );
    const send = (from: BranchChannels, request: BranchRequest): void => {
      if (!isCutOff(world, plan, request)) sendToParticipant(random, from, this.instances, request);
    };
    const coordinators = Array.from(
      { length: plan.coordinators },
      (_, index) =>
        new CoordinatorProcess(
          world,
          this.log,
          `coordinator-${index + 1}`,
          send,
          { outcomeTold: nothing },
          plan.maxOpen,
        ),
    );
    this.coordinators = coordinators;
    const report = (from: ParticipantProcess, reply: BranchReply): void =>
      sendToCoordinators(world, from, coordinators, reply);
    const service = accountService(this.accounts);
    this.instances = Array.from(
      { length: plan.copies },
      (_, index) => new ParticipantProcess(world, service, `account-${index + 1}`, report),
    );
    let nextGid = 0;
    const parts = {
      world,
      database: this.accounts,
      coordinators,
      promises: this.invariants.promises,
      newId: () => gidOf(nextGid++),
    };
    const desks = this.instances.map(({ process }) => this.deskOf(new TransferDesk(process, parts)));
    this.customers = new Customers(world, random, desks);
  }

  open(): void {
    for (const { process } of [...this.coordinators, ...this.instances]) this.world.start(process);
    for (const wish of this.plan.wishes) this.customers.want(wish);
  }

  /** The reason why there is still work. Nothing resumes a transfer without a protocol. */
  unsettled(): string | undefined {
    const { accounts, customers, log } = this;
    if (customers.waiting > 0) return `${customers.waiting} customers wait`;
    if (log.open.size > 0 || this.coordinators.some(({ openTransactions }) => openTransactions > 0))
      return 'a transaction is open';
    if (accounts.locks.held > 0) return `${accounts.locks.held} rows are locked`;
    if (accounts.all('branch').some(({ isTried }) => isTried)) return 'a branch is reserved';
    const pending = accounts.all('transfer').find(({ isEnded, protocol }) => !isEnded && protocol !== 'none');
    return pending === undefined ? undefined : `${indexOfGid(pending.id)} is PENDING`;
  }

  /** Transactions whose log contains a divergence without a repair. */
  divergences(): number[] {
    const gids = this.accounts.all('transfer').map(({ id }) => indexOfGid(id));
    return gids.filter((gid) => this.log.has(gid, 'diverged') && !this.log.has(gid, 'repaired'));
  }

  repair(gid: number): void {
    this.coordinators.find(({ activeTerm }) => activeTerm > 0)?.repair(gidOf(gid));
  }

  private deskOf(desk: TransferDesk): Desk {
    return {
      process: desk.process,
      ask: (wish, answer) =>
        desk.send(requestOf(wish), (sent) => {
          if (sent.result !== 'sent')
            return answer(sent.result === 'overloaded' ? sent : { result: 'key-reused' });
          const { transfer } = sent;
          if (transfer.status === 'PENDING') answer({ result: 'pending' });
          else answer({ result: 'final', told: () => this.invariants.senderTold(transfer) });
        }),
    };
  }
}

function requestOf({ key, protocol, portions: [stock = [], money = []] }: Wish): TransferRequest {
  const { row = 0, amount = 1 } = money[0] ?? {};
  const from = (key + (stock[0]?.row ?? 0)) % senders;
  return {
    fromAccountId: gidOf(from),
    toAccountId: stock.length > 1 ? fullAccount : gidOf((from + 1 + row) % senders),
    amountMinor: amount,
    idempotencyKey: String(key),
    askedProtocol: protocol,
    isDefaultProtocol: false,
  };
}
