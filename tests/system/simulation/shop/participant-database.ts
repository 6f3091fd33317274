import { undoneCode } from '#transactions/participant/branch-message.js';
import type { BatchRow } from '#transactions/participant/fence.js';
import type { Marker } from '#transactions/participant/three-phase-markers.js';
import { sqlState } from '#database/postgres/sql-state.js';
import type { World } from '../kernel/world.js';
import type { BranchState, Watch } from './branch-state.js';
import { SqlError } from './database-connection.js';
import { LockTable, type LockOwner } from './lock-table.js';
import { indexOfGid, type Portion, type Transaction } from './orders-to-place.js';
import type { TransactionalTables } from './participant-connection.js';
import type { FenceRow, OpenWork, Prepared } from './participant-rows.js';
import type { SimulatedCluster } from './simulated-cluster.js';
import { commonName } from './statement-names.js';
import { findWaiting } from './waiting-branches.js';

/** By branch: the code of a rejection. */
const shortages = ['out-of-stock', 'insufficient-funds'];
const nothing: readonly Portion[] = [];
const nothingTaken: ReadonlyMap<number, number> = new Map();

/**
 * Tables of one participant: rows with available and reserved amounts, the fence, prepared transactions with
 * their locks, the markers of 3PC, and the highest known term. All instances of a service share them.
 *
 * Each statement has the effect of the service's SQL. It is executed at its commit, under its locks.
 * tests/system/database/participant-sequences.test.ts holds these tables and PostgreSQL to the same contract.
 */
export class ParticipantDatabase implements TransactionalTables<OpenWork> {
  readonly server = undefined;
  cluster: SimulatedCluster | undefined;
  readonly value: number[];
  readonly held: number[];
  readonly fences = new Map<number, FenceRow>();
  /** By branch. */
  readonly prepared = new Map<number, Prepared>();
  readonly markers = new Map<number, { readonly state: Marker; readonly sinceMs: number }>();
  readonly locks: LockTable;
  /** Reservations that are neither confirmed nor cancelled. */
  readonly tried = new Set<number>();
  /** Number of statements that have executed several branches. */
  sharedStatements = 0;
  private term = 0;

  /** @param opening initial amount of each row */
  constructor(
    protected readonly world: World,
    readonly branch: number,
    readonly opening: readonly number[],
    private readonly transactions: readonly Transaction[],
    private readonly watch: Watch,
  ) {
    this.value = [...opening];
    this.held = opening.map(() => 0);
    this.locks = new LockTable(world);
  }

  portions(gid: number): readonly Portion[] {
    return this.transactions[gid]?.portions[this.branch] ?? nothing;
  }

  stateOf(gid: number): BranchState {
    const state = this.fences.get(gid)?.state;
    if (state === undefined) return this.prepared.has(gid) ? 'prepared' : 'untouched';
    if (this.fences.get(gid)?.code === undoneCode) return 'cancelled';
    return state === 'confirmed' ? 'applied' : state;
  }

  /** Rows that the branches change, and their rows of the fence. A branch in the fence locks nothing else. */
  locksOf(name: string, values: readonly unknown[]): number[] {
    const statement = commonName(name);
    const isNewWork = statement === 'apply' || statement === 'try';
    if (!isNewWork && !changesFence.has(statement)) return [];
    const locks = new Set<number>();
    for (const gid of gidsOf(values)) {
      locks.add(this.opening.length + gid);
      if (statement === 'forbid' || (isNewWork && this.fences.has(gid))) continue;
      for (const { row } of this.portions(gid)) locks.add(row);
    }
    return [...locks];
  }

  maxMsOf(): number {
    return 2.5;
  }

  isPoll(statement: string): boolean {
    return commonName(statement) === 'look-out';
  }

  execute(name: string, values: readonly unknown[]): object[] {
    const statement = commonName(name);
    if (Array.isArray(values[0]) && values[0].length > 1 && statement !== 'find-fence')
      this.sharedStatements += 1;
    switch (statement) {
      case 'apply':
        return this.work(gidsOf(values), 'applied');
      case 'try':
        return this.work(gidsOf(values), 'tried');
      case 'confirm':
        return this.change(gidsOf(values), (gid) => this.confirm(gid));
      case 'cancel':
        return this.change(gidsOf(values), (gid) => this.cancel(gid));
      case 'undo':
        return this.change(gidsOf(values), (gid) => this.undo(gid));
      case 'seal':
        return this.change(gidsOf(values), (gid) => this.seal(gid));
      case 'forbid':
        return this.change(gidsOf(values), (gid) => this.forbid(gid));
      case 'redo':
        return this.redo(gidsOf(values)[0] ?? -1);
      case 'find-fence':
        return gidsOf(values).flatMap((gid, index) => {
          const fence = this.fences.get(gid);
          return fence === undefined ? [] : [{ place: index + 1, state: fence.state, code: fence.code }];
        });
      case 'raise-term':
        this.term = Math.max(this.term, values[0] as number);
        return [{ term: this.term }];
      case 'read-term':
        return [{ term: this.term }];
      case 'look-out':
        return [
          ...findWaiting(this, this.world.nowMs),
          { kind: 'term', gid: null, branch: null, term: this.term },
        ];
      default:
        return this.executePrepared(statement, values);
    }
  }

  begin(): OpenWork {
    return new Map();
  }

  executeIn(work: OpenWork, statement: string, values: readonly unknown[]): object[] {
    return this.isWork(statement) ? this.workIn(work, values) : this.execute(statement, values);
  }

  /** Whether a statement in an open transaction does the work of a branch. */
  isWork(statement: string): boolean {
    return commonName(statement) === 'apply';
  }

  /** Does the work of a branch in an open transaction, which holds the locks. */
  workIn(work: OpenWork, values: readonly unknown[]): object[] {
    const [gid = -1] = gidsOf(values);
    const rows = this.judge([gid]);
    for (const row of rows) work.set(gid, row);
    return rows;
  }

  /** Commits the work of an open transaction. */
  commit(work: OpenWork): void {
    for (const [gid, { state, code }] of work) {
      if (state === 'refused') this.setFence(gid, state, code);
      else this.take(gid, 'applied');
    }
  }

  /** The locks of the open transaction move to the prepared one. */
  prepare(command: string, work: OpenWork, owner: LockOwner): void {
    const name = nameIn(command);
    const [gid = -1] = work.keys();
    const prepared: Prepared = { gid, name, sinceMs: this.world.nowMs, locks: [], isGone: false };
    this.locks.handOver(owner, prepared);
    this.prepared.set(gid, prepared);
    this.watch.branchChanged(this.branch, gid, 'untouched', 'prepared');
  }

  /** Whether the fence lets a branch do its work. */
  isNew(gid: number): boolean {
    return !this.fences.has(gid);
  }

  refusalOf(gid: number): string | undefined {
    const isShort = this.portions(gid).some(
      ({ row, amount }) => this.availableIn(row, nothingTaken) < amount,
    );
    return isShort ? shortages[this.branch] : undefined;
  }

  /** Applies or reserves a batch of branches. The results of all branches are determined before any row is changed. */
  private work(gids: readonly number[], state: 'applied' | 'tried'): BatchRow[] {
    const rows = this.judge(gids);
    for (const { place, state: result, code } of rows) {
      const gid = gids[place - 1] ?? -1;
      if (result === 'refused') this.setFence(gid, result, code);
      else if (result !== 'waiting') this.take(gid, state);
    }
    return rows.map((row) => (row.state === 'applied' ? { ...row, state } : row));
  }

  /**
   * Result of each branch that is not in the fence. A branch waits for the next statement if the rows suffice for it
   * alone, and not for all branches up to it.
   */
  private judge(gids: readonly number[]): BatchRow[] {
    const wanted = new Map<number, number>();
    return gids.flatMap((gid, index): BatchRow[] => {
      if (!this.isNew(gid)) return [];
      const code = this.refusalOf(gid);
      if (code !== undefined) return [{ place: index + 1, state: 'refused', code }];
      return [{ place: index + 1, state: this.mustWait(gid, wanted) ? 'waiting' : 'applied', code: null }];
    });
  }

  private mustWait(gid: number, wanted: Map<number, number>): boolean {
    let waits = false;
    for (const portion of this.portions(gid)) {
      add(wanted, portion);
      if (this.availableIn(portion.row, wanted) < 0) waits = true;
    }
    return waits;
  }

  private take(gid: number, state: 'applied' | 'tried'): void {
    if (state === 'applied') this.move(gid, -1, 0);
    else this.move(gid, 0, 1);
    this.setFence(gid, state, null);
  }

  /**
   * Applies a decision, such as confirm or cancel, to each branch of a batch. Returns a row for each changed branch.
   * @param decide applies the decision to one branch, and returns false if that changed nothing
   */
  private change(gids: readonly number[], decide: (gid: number) => boolean): BatchRow[] {
    return gids.flatMap((gid, index) => {
      if (!decide(gid)) return [];
      const { state, code } = this.fences.get(gid) ?? { state: 'cancelled', code: null };
      return [{ place: index + 1, state, code }];
    });
  }

  private confirm(gid: number): boolean {
    if (this.fences.get(gid)?.state !== 'tried') return false;
    this.move(gid, -1, -1);
    this.setFence(gid, 'confirmed', null);
    return true;
  }

  /** Undoes completed work, releases a reservation, or records that the branch must not run any more. */
  private cancel(gid: number): boolean {
    const state = this.fences.get(gid)?.state;
    if (state === 'applied') this.move(gid, 1, 0);
    else if (state === 'tried') this.move(gid, 0, -1);
    else if (state !== undefined) return false;
    this.setFence(gid, 'cancelled', null);
    return true;
  }

  private undo(gid: number): boolean {
    if (this.fences.get(gid)?.state !== 'confirmed') return this.cancel(gid);
    this.move(gid, 1, 0);
    this.setFence(gid, 'cancelled', null);
    return true;
  }

  private seal(gid: number): boolean {
    if (this.fences.get(gid)?.state !== 'cancelled') return false;
    this.setFence(gid, 'refused', undoneCode);
    return true;
  }

  private forbid(gid: number): boolean {
    if (this.fences.has(gid)) return false;
    this.setFence(gid, 'cancelled', null);
    return true;
  }

  /** Repair: does the work of a branch that was aborted alone, if there is enough. */
  private redo(gid: number): BatchRow[] {
    if (this.fences.get(gid)?.state !== 'cancelled' || this.markers.get(gid)?.state !== 'aborted') return [];
    const code = this.refusalOf(gid);
    if (code !== undefined) return [{ place: 1, state: 'refused', code }];
    this.take(gid, 'applied');
    return [{ place: 1, state: 'applied', code: null }];
  }

  private executePrepared(statement: string, values: readonly unknown[]): object[] {
    const gid = typeof values[0] === 'string' ? indexOfGid(values[0]) : -1;
    switch (statement) {
      case 'confirm-earlier-writes':
      case 'list-sets':
      case 'read-decisions':
        return [];
      case 'find-prepared':
        return this.isPrepared(values[0] as string) ? [{}] : [];
      case 'mark':
        return this.isPrepared(values[3] as string) && this.mark(gid, values[2] as Marker) ? [{}] : [];
      case 'mark-committed':
        if (this.markers.get(gid)?.state !== 'pre-committed') return [];
        this.markers.set(gid, { state: 'committed', sinceMs: this.world.nowMs });
        return [{}];
      case 'read-mark': {
        const marker = this.markers.get(gid)?.state ?? null;
        return [{ marker, prepared: this.isPrepared(values[2] as string) }];
      }
      case 'find-aborted':
        return this.markers.get(gid)?.state === 'aborted' ? [{}] : [];
      default:
        if (!statement.includes(' PREPARED '))
          this.world.fail(new Error(`The simulated database does not know the statement ${statement}`));
        this.endPrepared(statement);
        return [];
    }
  }

  /** COMMIT PREPARED or ROLLBACK PREPARED. */
  private endPrepared(command: string): void {
    const name = nameIn(command);
    const gid = indexOfGid(name);
    const prepared = this.prepared.get(gid);
    if (prepared?.name !== name) throw notPrepared;
    this.prepared.delete(gid);
    if (command.startsWith('COMMIT')) this.commitPrepared(gid);
    else this.watch.branchChanged(this.branch, gid, 'prepared', 'untouched');
    this.locks.release(prepared);
  }

  private commitPrepared(gid: number): void {
    this.move(gid, -1, 0);
    this.fences.set(gid, { state: 'applied', code: null, sinceMs: this.world.nowMs });
    this.watch.branchChanged(this.branch, gid, 'prepared', this.stateOf(gid));
  }

  /** False if another instance has written the marker before. */
  private mark(gid: number, state: Marker): boolean {
    if (this.markers.has(gid)) return false;
    this.markers.set(gid, { state, sinceMs: this.world.nowMs });
    return true;
  }

  private isPrepared(name: string): boolean {
    return this.prepared.get(indexOfGid(name))?.name === name;
  }

  protected setFence(gid: number, state: FenceRow['state'], code: string | null): void {
    const from = this.stateOf(gid);
    this.fences.set(gid, { state, code, sinceMs: this.world.nowMs });
    if (state === 'tried') this.tried.add(gid);
    else this.tried.delete(gid);
    this.watch.branchChanged(this.branch, gid, from, this.stateOf(gid));
  }

  private move(gid: number, valueSign: number, heldSign: number): void {
    for (const { row, amount } of this.portions(gid)) {
      this.value[row] = (this.value[row] ?? 0) + valueSign * amount;
      this.held[row] = (this.held[row] ?? 0) + heldSign * amount;
    }
  }

  private availableIn(row: number, taken: ReadonlyMap<number, number>): number {
    return (this.value[row] ?? 0) - (this.held[row] ?? 0) - (taken.get(row) ?? 0);
  }
}

// Made once, since a stack trace takes longer than a statement.
const notPrepared = new SqlError(sqlState.undefinedObject, 'the prepared transaction does not exist');

/** Statements that change branches which may be in the fence. */
const changesFence = new Set(['confirm', 'cancel', 'forbid', 'redo', 'undo', 'seal']);

export function gidsOf([gids]: readonly unknown[]): number[] {
  return (gids as readonly string[]).map(indexOfGid);
}

/** The name of a prepared transaction, which is the only text in the command. */
function nameIn(command: string): string {
  return command.slice(command.indexOf("'") + 1, -1);
}

function add(amounts: Map<number, number>, { row, amount }: Portion): void {
  amounts.set(row, (amounts.get(row) ?? 0) + amount);
}
