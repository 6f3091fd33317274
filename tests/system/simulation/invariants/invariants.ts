import type { LogRecord, Outcome } from '#protocols/commit/messages.js';
import type { Phase } from '#protocols/commit/phases.js';
import type { BranchState, Watch } from '../shop/branch-state.js';
import { branchCount, orderBranch, type Transaction } from '../shop/orders-to-place.js';
import type { ParticipantDatabase } from '../shop/participant-database.js';
import type { CoordinatorDatabase, LogWrite } from '../shop/coordinator-database.js';
import { recordBefore } from './record-before.js';
import { Violation, type Invariant } from './violation.js';

const accountBranch = 1;

type Ended = Outcome['outcome'];

/** The phases that begin a transaction at a participant. */
const firstPhases: ReadonlySet<Phase> = new Set(['apply', 'try', 'prepare', 'can-commit']);

/**
 * Checks the invariants of the shop during the run. Each durable change is checked only against the data that
 * it touches. This finds as much as a complete check after every event, since all other data is unchanged.
 */
export class Invariants implements Watch {
  /** Orders that are neither CONFIRMED nor REJECTED, and that the shop has to finish. */
  readonly pending = new Set<number>();
  /** 3PC: transactions whose branches have different outcomes. */
  readonly diverged = new Set<number>();
  /** Orders whose unconfirmed insert a failover has lost. */
  readonly lostOrders = new Set<number>();
  committed = 0;
  aborted = 0;
  private readonly states: BranchState[][] = [];
  private readonly outcomes: (Ended | undefined)[] = [];
  private readonly answers = new Map<number, Ended>();
  private readonly payments = new Map<number, number>();
  /** Taken and reserved amount of each row, according to the states of the branches. */
  private readonly taken: number[][];
  private readonly reserved: number[][];
  private databases: readonly ParticipantDatabase[] = [];
  private log: CoordinatorDatabase | undefined;

  /** @param disturbances number of faults so far. @param fail ends the schedule */
  constructor(
    private readonly transactions: readonly Transaction[],
    rows: readonly number[],
    private readonly disturbances: () => number,
    private readonly fail: (violation: Violation) => void,
  ) {
    this.taken = rows.map((count) => Array<number>(count).fill(0));
    this.reserved = rows.map((count) => Array<number>(count).fill(0));
  }

  observe(databases: readonly ParticipantDatabase[], log: CoordinatorDatabase): void {
    this.databases = databases;
    this.log = log;
  }

  orderPlaced(gid: number): void {
    if (this.transactions[gid]?.protocol !== 'none') this.pending.add(gid);
    this.states[gid] = Array<BranchState>(branchCount).fill('untouched');
  }

  branchChanged(branch: number, gid: number, from: BranchState, to: BranchState): void {
    const states = this.statesOf(gid);
    if (states[branch] !== from)
      return this.broken('a branch has one effect', `branch ${branch} of ${gid} is not ${from}`);
    states[branch] = to;
    if (!this.mayChange(branch, gid, from, to))
      return this.broken('what has ended stays ended', `branch ${branch} of ${gid}: ${from} becomes ${to}`);
    if (to === 'applied' && !this.mayBeVisible(gid))
      return this.broken('only committed work is visible', `branch ${branch} of ${gid} is applied`);
    this.checkRows(branch, gid, from, to);
    if (to === 'refused' && this.databases[branch]?.refusalOf(gid) === undefined)
      return this.broken('a rejection has a reason', `there is enough for branch ${branch} of ${gid}`);
    if (branch === orderBranch && (to === 'applied' || to === 'cancelled' || to === 'refused'))
      this.pending.delete(gid);
    if (branch === accountBranch) this.checkPayment(gid, from, to);
    this.checkBranches(gid);
  }

  /** Runs after a failover has taken a database back to an earlier state. Nothing may have depended on the lost part. */
  logEndLost(database: ParticipantDatabase, lostOrders: readonly number[]): void {
    const { branch } = database;
    for (const gid of lostOrders) this.lostOrders.add(gid);
    for (const { gid, protocol } of this.transactions.flat()) {
      const states = this.statesOf(gid);
      const [from = 'untouched', to] = [states[branch], database.stateOf(gid)];
      states[branch] = to;
      for (const { row, amount } of database.portions(gid)) this.count(branch, row, amount, from, to);
      if (branch === accountBranch) this.checkPayment(gid, from, to);
      const isOpen = to === 'untouched' || to === 'prepared';
      if (branch === orderBranch && isOpen && protocol !== 'none') this.pending.add(gid);
      if (this.lostOrders.has(gid)) {
        this.pending.delete(gid);
        if (protocol !== 'none' && states.some((state) => state !== 'untouched'))
          this.broken('all branches or none', `order ${gid} is lost, and has ${states.join(', ')}`);
      } else if (from !== to) {
        if (this.isCommitLogged(gid) && !this.isLogged(gid, 'abort') && !this.isExcused(gid))
          this.checkVotes(gid);
        this.checkBranches(gid);
      }
    }
  }

  recordWritten({ gid, record }: LogWrite, term: number): void {
    if (term !== this.log?.term)
      return this.broken('only the leader decides', `${record.kind} of ${gid} is logged in term ${term}`);
    const isCommit = record.kind === 'commit' || record.kind === 'pre-commit';
    const isAgainst = isCommit
      ? this.isLogged(gid, 'abort')
      : record.kind === 'abort' && this.isCommitLogged(gid) && !this.allAbortedAlone(gid);
    if (isAgainst) return this.broken('one decision', `${gid} is both committed and aborted`);
    if (isCommit) this.checkVotes(gid);
    this.noteDivergence(gid);
  }

  /** Runs before a message is sent. `term`: that of its sender. */
  messageSent(gid: number, phase: Phase, term: number): void {
    const protocol = this.transactions[gid]?.protocol;
    if (protocol === undefined || protocol === 'none') return;
    if (firstPhases.has(phase) && term === this.log?.term && this.isLogged(gid, 'end'))
      return this.broken('what has ended stays ended', `${phase} of ${gid} is sent after its end`);
    const hasRefused = this.statesOf(gid).some((state) => state === 'refused' || state === 'cancelled');
    const record = recordBefore(protocol, phase, hasRefused);
    if (record !== undefined && !this.isLogged(gid, record))
      return this.broken('a message is sent after its record', `${phase} of ${gid}, ${record} is not logged`);
  }

  /** Runs when the coordinator reports the outcome of a transaction. */
  outcomeTold(gid: number, { outcome }: Outcome): void {
    const before = this.outcomes[gid];
    if (before !== undefined && before !== outcome && !this.isExcused(gid))
      return this.broken('an outcome stays', `${gid} was ${before} and is ${outcome}`);
    if (before === undefined) this[outcome] += 1;
    this.outcomes[gid] = outcome;
    if (outcome === 'committed' && !this.isExcused(gid)) {
      const states = this.statesOf(gid);
      const isShort = states.some((state, branch) => state !== 'applied' && !this.abortedAlone(gid, branch));
      if (isShort)
        return this.broken('an outcome stays', `${gid} is told committed, but ${states.join(', ')}`);
    }
    this.checkBranches(gid);
  }

  /** Runs when a customer gets a response other than PENDING. */
  customerTold(gid: number, key: number, outcome: Ended): void {
    const before = this.answers.get(key);
    if (before !== undefined && before !== outcome && !this.isExcused(gid))
      return this.broken('an outcome stays', `order ${key} was answered ${before} and is ${outcome}`);
    this.answers.set(key, outcome);
    if (this.isExcused(gid)) return;
    const states = this.statesOf(gid);
    const stored = states[orderBranch];
    if ((stored === 'applied') !== (outcome === 'committed'))
      return this.broken('an outcome stays', `order ${gid} is answered ${outcome}, but its row is ${stored}`);
    const isUnfinished = (state: BranchState): boolean =>
      outcome === 'committed' ? state !== 'applied' : state === 'applied' || state === 'tried';
    // The simulation itself rejects a withdrawn order, while its transaction is still running.
    if (states.some(isUnfinished) && this.transactions[gid]?.isWithdrawn !== true)
      this.broken(
        'an answer waits for every branch',
        `order ${gid} is answered ${outcome}, but ${states.join(', ')}`,
      );
  }

  /** Otherwise the cancelled message would have an effect when it arrives late (suspension). */
  undoneAnswered(branch: number, gid: number): void {
    const state = this.statesOf(gid)[branch];
    if (state !== 'cancelled' && state !== 'refused')
      return this.broken('a cancel is remembered', `branch ${branch} of ${gid} is ${state}`);
  }

  termUsed(branch: number, term: number, known: number): void {
    if (term < known)
      return this.broken('an old term is refused', `branch ${branch} follows ${term} after ${known}`);
  }

  statesOf(gid: number): BranchState[] {
    return this.states[gid] ?? [];
  }

  /** 3PC: the branch has aborted by timeout, or is about to. */
  abortedAlone(gid: number, branch: number): boolean {
    return (
      this.transactions[gid]?.protocol === '3pc' &&
      this.databases[branch]?.markers.get(gid)?.state === 'aborted' &&
      this.disturbances() > 0
    );
  }

  /** Compares each row with the sum over all branches, independently of the running totals. */
  checkAllRows(): void {
    for (const database of this.databases) {
      database.value.forEach((value, row) => {
        let left = database.opening[row] ?? 0;
        let held = 0;
        this.transactions.forEach(({ gid, portions }) => {
          const state = database.stateOf(gid);
          for (const portion of portions[database.branch] ?? []) {
            if (portion.row !== row) continue;
            if (state === 'applied') left -= portion.amount;
            if (state === 'tried') held += portion.amount;
          }
        });
        if (value !== left || database.held[row] !== held)
          return this.broken(
            'money and stock are conserved',
            `row ${row} of ${database.branch} has ${value} (${database.held[row]} held), not ${left} (${held})`,
          );
      });
    }
  }

  /** The isolation of 2PC and 3PC: others see the work of a branch only after the decision to commit. */
  private mayBeVisible(gid: number): boolean {
    const protocol = this.transactions[gid]?.protocol;
    if (protocol !== '2pc' && protocol !== '3pc') return true;
    return this.isCommitLogged(gid) && !this.isLogged(gid, 'abort');
  }

  /** Records the violation. Shipping code could catch an exception. */
  private broken(invariant: Invariant, what: string): void {
    this.fail(new Violation(invariant, what));
  }

  /** Without a protocol, and after a divergence, the branches may differ. */
  private isExcused(gid: number): boolean {
    return this.transactions[gid]?.protocol === 'none' || this.diverged.has(gid);
  }

  /** Only a saga or a repair undoes completed branches, and only a repair completes undone ones. */
  private mayChange(branch: number, gid: number, from: BranchState, to: BranchState): boolean {
    if (from === 'cancelled' || from === 'refused') return to === from || this.abortedAlone(gid, branch);
    const protocol = this.transactions[gid]?.protocol;
    return from !== 'applied' || to === from || protocol === 'saga' || this.isExcused(gid);
  }

  private checkRows(branch: number, gid: number, from: BranchState, to: BranchState): void {
    const database = this.databases[branch];
    if (database === undefined) return;
    for (const { row, amount } of database.portions(gid)) {
      const [isTaken, isHeld] = this.count(branch, row, amount, from, to);
      const value = database.value[row] ?? 0;
      const held = database.held[row] ?? 0;
      if (value + isTaken !== database.opening[row] || held !== isHeld || value < held || held < 0)
        return this.broken(
          'money and stock are conserved',
          `row ${row} of branch ${branch} had ${database.opening[row]}; ${isTaken} is taken and ${isHeld} reserved, ` +
            `but it has ${value} with ${held} reserved (transaction ${gid}: ${from} to ${to})`,
        );
    }
  }

  /** The taken and the reserved amount of the row after the change. */
  private count(
    branch: number,
    row: number,
    amount: number,
    from: BranchState,
    to: BranchState,
  ): [number, number] {
    const add = (sums: number[] = [], state: BranchState): number =>
      (sums[row] = (sums[row] ?? 0) + amount * (Number(to === state) - Number(from === state)));
    return [add(this.taken[branch], 'applied'), add(this.reserved[branch], 'tried')];
  }

  private checkPayment(gid: number, from: BranchState, to: BranchState): void {
    const key = this.transactions[gid]?.key ?? 0;
    const payments = (this.payments.get(key) ?? 0) + Number(to === 'applied') - Number(from === 'applied');
    this.payments.set(key, payments);
    if (payments > 1) return this.broken('a key pays once', `order ${key} was paid ${payments} times`);
  }

  private checkBranches(gid: number): void {
    const protocol = this.transactions[gid]?.protocol;
    this.noteDivergence(gid);
    if (this.isExcused(gid)) return;
    const states = this.statesOf(gid);
    if (!states.includes('applied')) {
      if (this.outcomes[gid] === 'committed' && states.some((_, branch) => !this.abortedAlone(gid, branch)))
        return this.broken('an outcome stays', `${gid} was told committed, but ${states.join(', ')}`);
      return;
    }
    if (this.outcomes[gid] === 'aborted')
      return this.broken('an outcome stays', `${gid} was told aborted, but ${states.join(', ')}`);
    if (protocol === 'saga') {
      if (!isPrefix(states)) this.broken('steps run and are undone in order', `${gid}: ${states.join(', ')}`);
      return;
    }
    states.forEach((state, branch) => {
      if (this.canCommit(gid, branch, state)) return;
      if (!this.abortedAlone(gid, branch))
        return this.broken('all branches or none', `${gid}: ${states.join(', ')}`);
    });
  }

  /** 3PC: the decision is to commit, at least one branch has received it, and another one has aborted. */
  private noteDivergence(gid: number): void {
    if (this.transactions[gid]?.protocol !== '3pc' || !this.isCommitLogged(gid)) return;
    const states = this.statesOf(gid);
    const isAhead = states.some(
      (state, branch) =>
        state === 'applied' ||
        ['pre-committed', 'committed'].includes(this.databases[branch]?.markers.get(gid)?.state ?? ''),
    );
    if (isAhead && states.some((state, branch) => state !== 'applied' && this.abortedAlone(gid, branch)))
      this.diverged.add(gid);
  }

  /** Nothing has diverged in this case: the transaction is aborted, even after its pre-commit record. */
  private allAbortedAlone(gid: number): boolean {
    return this.statesOf(gid).every((_, branch) => this.abortedAlone(gid, branch));
  }

  /** A yes vote must be durable before it counts. */
  private checkVotes(gid: number): void {
    const states = this.statesOf(gid);
    states.forEach((state, branch) => {
      if (this.canCommit(gid, branch, state)) return;
      if (!this.abortedAlone(gid, branch))
        return this.broken('a decision needs every vote', `${gid} is committed with ${states.join(', ')}`);
    });
  }

  /** The try of the order's own branch stores nothing: its yes is that the order is PENDING. */
  private canCommit(gid: number, branch: number, state: BranchState): boolean {
    if (state === 'untouched') return branch === orderBranch && this.transactions[gid]?.protocol === 'tcc';
    return state === 'prepared' || state === 'tried' || state === 'applied';
  }

  private isCommitLogged(gid: number): boolean {
    return this.isLogged(gid, 'commit') || this.isLogged(gid, 'pre-commit');
  }

  private isLogged(gid: number, kind: LogRecord['kind']): boolean {
    return this.log?.has(gid, kind) === true;
  }
}

/**
 * A saga is T1 … Tn or T1 … Tj, Cj … C1 (Garcia-Molina and Salem 1987, section 1): the applied steps are a
 * prefix.
 */
function isPrefix(states: readonly BranchState[]): boolean {
  const gap = states.findIndex((state) => state !== 'applied');
  return gap < 0 || !states.includes('applied', gap);
}
