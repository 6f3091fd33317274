import { sqlState } from '#database/postgres/sql-state.js';
import { overloadedCode } from '#protocols/commit/messages.js';
import type { TransferRow } from '#services/account/transfers/adapters/transfers.js';
import type { Movement } from '#services/account/transfers/domain/branches.js';
import { undoneCode } from '#transactions/participant/branch-message.js';
import type { FenceRow } from '#transactions/participant/fence.js';
import type { Marker } from '#transactions/participant/three-phase-markers.js';
import type { World } from '../kernel/world.js';
import { SqlError } from '../shop/database-connection.js';
import { LockTable, type LockOwner } from '../shop/lock-table.js';
import type { TransactionalTables } from '../shop/participant-connection.js';
import { isInDoubt, isWaitingPrepared } from '../shop/waiting-branches.js';

interface BranchRow {
  readonly gid: string;
  readonly branch: number;
  readonly action: string;
  readonly payload: Movement;
  readonly isTried: boolean;
  readonly atMs: number;
}

export interface StoredTransfer extends Omit<TransferRow, 'status'> {
  readonly isCredited: boolean;
  readonly isEnded: boolean;
}

/** The row type of each table. A row of a branch has the key `GID/BRANCH`. */
interface Schema {
  account: { readonly balance: number; readonly held: number };
  transfer: StoredTransfer;
  fence: FenceRow;
  branch: BranchRow;
  marker: { readonly state: Marker; readonly sinceMs: number };
}
type Table = keyof Schema;

/** Uncommitted rows by `TABLE KEY`; undefined for a deleted one. */
type Writes = Map<string, Schema[Table] | undefined>;
interface Work {
  writes: Writes;
  savepoint: Writes;
}

interface Prepared extends LockOwner {
  readonly work: Work;
  readonly sinceMs: number;
}

/** Signs with which a statement adds its amount to the balance, and to the held money. */
const accountChanges: Readonly<Record<string, readonly [number, number]>> = {
  'transfer-add': [1, 0],
  'transfer-subtract': [-1, 0],
  'transfer-hold': [0, 1],
  'transfer-release': [0, -1],
  'transfer-take-held': [-1, -1],
};
const changesTransfer = new Set(['transfer-end', 'transfer-mark-credited', 'transfer-mark-undone']);
const changesFence = new Set(['account-insert-fence', 'account-lock-fence', 'account-forbid']);

const notPrepared = new SqlError(sqlState.undefinedObject, 'the prepared transaction does not exist');
const checkViolation = new SqlError('23514', 'the held money must be between 0 and the balance');

/**
 * The account service's tables for transfers, at the isolation level READ COMMITTED. A transaction takes its locks
 * statement by statement, so transfers can deadlock here. Only the lock timeout would resolve that.
 */
export class AccountDatabase implements TransactionalTables<Work> {
  readonly server = undefined;
  readonly locks: LockTable;
  readonly prepared = new Map<string, Prepared>();
  private readonly rows = new Map<string, Schema[Table]>();
  /** The results of `all` since the latest commit. */
  private readonly tables = new Map<Table, Schema[Table][]>();
  private readonly lockNumbers = new Map<string, number>();
  private term = 0;

  /** @param committed called after each commit that has written something */
  constructor(
    private readonly world: World,
    opening: ReadonlyMap<string, number>,
    private readonly committed: () => void,
  ) {
    this.locks = new LockTable(world);
    for (const [id, balance] of opening) this.rows.set(`account ${id}`, { balance, held: 0 });
  }

  /** Committed rows, and those of `work`. */
  get<Name extends Table>(table: Name, key: string, work?: Work): Schema[Name] | undefined {
    const id = `${table} ${key}`;
    return (work?.writes.has(id) === true ? work.writes.get(id) : this.rows.get(id)) as
      | Schema[Name]
      | undefined;
  }

  all<Name extends Table>(table: Name): Schema[Name][] {
    let rows = this.tables.get(table);
    if (rows === undefined) {
      rows = [];
      for (const [id, row] of this.rows) if (id.startsWith(table)) rows.push(row);
      this.tables.set(table, rows);
    }
    return rows as Schema[Name][];
  }

  locksOf(name: string, values: readonly unknown[]): number[] {
    const id = String(values[0]);
    if (name in accountChanges || name === 'transfer-lock-account') return this.lockOf(`account ${id}`);
    if (changesTransfer.has(name)) return this.lockOf(`transfer ${id}`);
    return changesFence.has(name) ? this.lockOf(`fence ${keyOf(values)}`) : [];
  }

  maxMsOf(): number {
    return 2.5;
  }

  isPoll(name: string): boolean {
    return name === 'account-look-out' || name === 'transfer-unfinished';
  }

  execute(name: string, values: readonly unknown[]): object[] {
    const work = this.begin();
    const rows = this.executeIn(work, name, values);
    this.commit(work);
    return rows;
  }

  begin(): Work {
    return { writes: new Map(), savepoint: new Map() };
  }

  executeIn(work: Work, name: string, values: readonly unknown[]): object[] {
    if (name === 'save-work') work.savepoint = new Map(work.writes);
    else if (name === 'drop-work') work.writes = new Map(work.savepoint);
    else if (name.includes(' PREPARED ')) this.endPrepared(name);
    else if (name.startsWith('transfer-')) return this.executeBusiness(work, name, values);
    else return this.executeFence(work, name, values) ?? this.executeProtocol(work, name, values);
    return [];
  }

  commit({ writes }: Work): void {
    for (const [id, row] of writes) {
      if (row === undefined) this.rows.delete(id);
      else this.rows.set(id, row);
    }
    if (writes.size === 0) return;
    this.tables.clear();
    this.committed();
  }

  prepare(command: string, work: Work, owner: LockOwner): void {
    const prepared: Prepared = { work, sinceMs: this.world.nowMs, locks: [], isGone: false };
    this.locks.handOver(owner, prepared);
    this.prepared.set(nameIn(command), prepared);
  }

  private endPrepared(command: string): void {
    const prepared = this.prepared.get(nameIn(command));
    if (prepared === undefined) throw notPrepared;
    this.prepared.delete(nameIn(command));
    if (command.startsWith('COMMIT')) this.commit(prepared.work);
    this.locks.release(prepared);
  }

  private executeBusiness(work: Work, name: string, values: readonly unknown[]): object[] {
    const id = String(values[0]);
    const account = this.get('account', id, work);
    const signs = accountChanges[name];
    if (signs !== undefined && account !== undefined) {
      const amount = values[1] as number;
      const [balance, held] = [account.balance + signs[0] * amount, account.held + signs[1] * amount];
      if (held < 0 || held > balance) throw checkViolation;
      return put(work, 'account', id, { balance, held });
    }
    if (name === 'transfer-lock-account') return account === undefined ? [] : [account];
    if (name !== 'transfer-tried-deposits') return this.executeTransfer(work, name, values).map(withStatus);
    const tried = this.all('branch').filter(
      ({ isTried, action, payload }) => isTried && action === 'deposit' && payload.accountId === id,
    );
    return [{ incoming: tried.reduce((sum, { payload }) => sum + payload.amountMinor, 0) }];
  }

  private executeTransfer(work: Work, name: string, values: readonly unknown[]): StoredTransfer[] {
    const id = String(values[0]);
    const change = (changes: (row: StoredTransfer) => Partial<StoredTransfer>): StoredTransfer[] => {
      const row = this.get('transfer', id, work);
      return row === undefined ? [] : put(work, 'transfer', id, { ...row, ...changes(row) });
    };
    const byKey = (from: unknown, key: unknown): StoredTransfer[] =>
      this.all('transfer').filter((row) => row.fromAccountId === from && row.idempotencyKey === key);
    switch (name) {
      case 'transfer-insert':
        return byKey(values[1], values[4]).length > 0
          ? []
          : put(work, 'transfer', id, this.newTransfer(values));
      case 'transfer-by-key':
        return byKey(values[0], values[1]);
      case 'transfer-unfinished':
        return this.all('transfer').filter(
          ({ isEnded, protocol, createdAt }) =>
            !isEnded &&
            (values[2] as string[]).includes(protocol) &&
            createdAt.getTime() < this.world.nowMs - (values[0] as number),
        );
      case 'transfer-mark-credited':
        return change(() => ({ isCredited: true }));
      case 'transfer-mark-undone':
        return change(({ code }) => ({ isCredited: false, code: code ?? undoneCode }));
      case 'transfer-end': {
        const released = values[1] === overloadedCode && { idempotencyKey: `released ${id}` };
        return change(({ isEnded, code }) =>
          isEnded ? {} : { isEnded: true, code: (values[1] as string | null) ?? code, ...released },
        );
      }
      default:
        return this.unknown(name);
    }
  }

  private newTransfer(values: readonly unknown[]): StoredTransfer {
    const [id, fromAccountId, toAccountId, amountMinor, idempotencyKey, askedProtocol, protocol] = values;
    const isEnded = this.get('account', String(toAccountId)) === undefined;
    const asked = { id, fromAccountId, toAccountId, amountMinor, idempotencyKey, askedProtocol, protocol };
    const state = { isCredited: false, isEnded, code: isEnded ? 'unknown-receiver' : null };
    return { ...asked, ...state, createdAt: new Date(this.world.nowMs) } as StoredTransfer;
  }

  /** Undefined for other statements. */
  private executeFence(work: Work, name: string, values: readonly unknown[]): object[] | undefined {
    const key = keyOf(values);
    const [fence, row] = [this.get('fence', key, work), this.get('branch', key, work)];
    const state = values[2] as FenceRow['state'];
    switch (name) {
      case 'account-insert-fence':
        return fence === undefined ? put(work, 'fence', key, { state, code: null }).map(first) : [];
      case 'account-forbid':
        return fence === undefined
          ? put(work, 'fence', key, { state: 'cancelled', code: null }).map(first)
          : [];
      case 'account-lock-fence':
      case 'account-find-fence':
        return fence === undefined ? [] : [first(fence)];
      case 'account-set-fence':
        return put(work, 'fence', key, { state, code: values[3] as string | null });
      case 'account-book-branch': {
        const [[gid], [branch], [json], action, isTried] = values as [
          [string],
          [number],
          [string],
          string,
          boolean,
        ];
        const payload = JSON.parse(json) as Movement;
        return put(work, 'branch', key, { gid, branch, action, payload, isTried, atMs: this.world.nowMs });
      }
      case 'account-complete-branch':
      case 'account-remove-branch':
        if (row === undefined || row.action !== values[2]) return [];
        work.writes.set(
          `branch ${key}`,
          name === 'account-remove-branch' ? undefined : { ...row, isTried: false },
        );
        return [row];
      case 'withdraw-reservation':
      case 'deposit-reservation':
        return row?.isTried === true && name.startsWith(row.action) ? [row] : [];
      default:
        return undefined;
    }
  }

  private executeProtocol(work: Work, name: string, values: readonly unknown[]): object[] {
    const key = keyOf(values);
    const marker = this.get('marker', key)?.state;
    const mark = (state: Marker): object[] => put(work, 'marker', key, { state, sinceMs: this.world.nowMs });
    switch (name) {
      case 'account-raise-term':
        this.term = Math.max(this.term, values[0] as number);
        return [{ term: this.term }];
      case 'account-read-term':
        return [{ term: this.term }];
      case 'account-look-out':
        return [...this.findWaiting(), { kind: 'term', gid: null, branch: null, term: this.term }];
      case 'account-list-sets':
      case 'account-read-decisions':
        return [];
      case 'find-prepared':
        return this.prepared.has(values[0] as string) ? [{}] : [];
      case 'account-mark':
        return marker === undefined && this.prepared.has(values[3] as string)
          ? mark(values[2] as Marker)
          : [];
      case 'account-mark-committed':
        return marker === 'pre-committed' ? mark('committed') : [];
      case 'account-read-mark':
        return [{ marker: marker ?? null, prepared: this.prepared.has(values[2] as string) }];
      case 'account-find-aborted':
        return marker === 'aborted' ? [{}] : [];
      default:
        return this.unknown(name);
    }
  }

  private findWaiting(): object[] {
    const { nowMs } = this.world;
    const prepared = [...this.prepared].flatMap(([name, { sinceMs }]) => {
      const [gid, branch, threePhase] = name.split('/');
      if (!isWaitingPrepared({ name, sinceMs }, this.get('marker', `${gid}/${branch}`), nowMs)) return [];
      const kind = threePhase === undefined ? 'prepared' : 'three-phase';
      return { kind, gid, branch: Number(branch), ageMs: nowMs - sinceMs };
    });
    const tried = this.all('branch').filter(({ isTried, atMs }) => isTried && isInDoubt(atMs, nowMs));
    const isOpen = this.prepared.size > 0 || this.all('branch').some(({ isTried }) => isTried);
    return [
      ...(isOpen ? [{ kind: 'open' }] : []),
      ...prepared,
      ...tried.map(({ gid, branch }) => ({ kind: 'tried', gid, branch })),
    ];
  }

  private lockOf(row: string): number[] {
    const number = this.lockNumbers.get(row) ?? this.lockNumbers.size;
    this.lockNumbers.set(row, number);
    return [number];
  }

  private unknown(name: string): [] {
    this.world.fail(new Error(`The simulated database does not know the statement ${name}`));
    return [];
  }
}

export function withStatus(row: StoredTransfer): TransferRow {
  const ended = row.isCredited && row.code === null ? 'CONFIRMED' : 'REJECTED';
  return { ...row, status: row.isEnded ? ended : 'PENDING' };
}

function put<Name extends Table>(work: Work, table: Name, key: string, row: Schema[Name]): Schema[Name][] {
  work.writes.set(`${table} ${key}`, row);
  return [row];
}

/** The statements for sets get a gid and a branch as arrays with one element. */
const keyOf = ([gid, branch]: readonly unknown[]): string => `${String(gid)}/${String(branch)}`;
const first = (fence: FenceRow): object => ({ place: 1, ...fence });
const nameIn = (command: string): string => command.slice(command.indexOf("'") + 1, -1);
