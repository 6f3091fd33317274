import type { LogRecord } from '#protocols/commit/messages.js';
import { SimulatedProcess } from '../kernel/simulated-process.js';
import type { World } from '../kernel/world.js';
import type { Tables } from './database-connection.js';
import { LockTable } from './lock-table.js';
import { gidOf, indexOfGid } from './orders-to-place.js';
import { refill, type SimulatedCluster, type Snapshot } from './simulated-cluster.js';

export interface LogWrite {
  readonly gid: number;
  readonly record: LogRecord;
}

/** Receives every record that becomes durable. */
export type WatchLog = (write: LogWrite, term: number) => void;

/** Records of a repair are not a part of the protocols. */
type RecordKind = LogRecord['kind'] | 'undoing' | 'repaired';

interface LogRow {
  readonly gid: string;
  readonly kind: RecordKind;
  readonly body: { readonly code?: string; readonly diverged?: readonly number[] } | null;
}

const none: readonly LogRow[] = [];

/** The offsets that the database's wall clock has in turn. */
const clockOffsetsMs = [0, 8 * 3_600_000, 0, -30_000, -8 * 3_600_000];
const betweenJumpsMs = 1_700;

/**
 * Database of the coordinators, with the log and the lease. The log has at most one record of each kind for a
 * transaction. A write has no effect if the term of the writer has ended.
 */
export class CoordinatorDatabase implements Tables {
  /** It can be disconnected by a partition, but neither crashes nor pauses. */
  readonly server = new SimulatedProcess('coordinator-database', false);
  readonly locks: LockTable;
  cluster: SimulatedCluster | undefined;
  /** Transactions with a begin record, and without an end record. */
  readonly open = new Set<number>();
  private readonly records = new Map<number, LogRow[]>();
  private leader = { term: 0, holder: null as string | null, renewedAtMs: -Infinity };

  constructor(
    private readonly world: World,
    private readonly watch: WatchLog,
  ) {
    this.server.isUp = true;
    this.locks = new LockTable(world);
  }

  get term(): number {
    return this.leader.term;
  }

  has(gid: number, kind: RecordKind): boolean {
    for (const record of this.rowsOf(gid)) if (record.kind === kind) return true;
    return false;
  }

  locksOf(): readonly number[] {
    return [];
  }

  maxMsOf(statement: string): number {
    // A takeover reads the records of all open transactions.
    return statement === 'log-open' ? 400 : 2.5;
  }

  isPoll(statement: string): boolean {
    return statement === 'leadership-look' || statement === 'leadership-renew';
  }

  execute(statement: string, values: readonly unknown[]): object[] {
    switch (statement) {
      case 'log-write':
        return this.write(values);
      case 'log-open':
        return [...this.open].flatMap((gid) => this.rowsOf(gid));
      case 'log-transaction':
        return [...this.rowsOf(indexOfGid(values[0] as string))];
      case 'log-max-gid':
        return this.records.size === 0 ? [] : [{ gid: gidOf(Math.max(...this.records.keys())) }];
      case 'log-mark':
      case 'confirm-earlier-writes':
        return [];
      case 'leadership-look': {
        const { holder, renewedAtMs } = this.leader;
        const ageMs = this.wallClockMs - renewedAtMs;
        return [
          { holder, renewal: String(renewedAtMs), looksFresh: Math.abs(ageMs) <= (values[0] as number) },
        ];
      }
      case 'leadership-take-over': {
        const [renewal, holder, firstTerm] = values as [string, string, number];
        if (renewal !== String(this.leader.renewedAtMs)) return [];
        this.leader = { term: Math.max(this.term + 1, firstTerm), holder, renewedAtMs: this.wallClockMs };
        return [{ term: this.term }];
      }
      case 'leadership-renew':
        if (values[0] !== this.term) return [];
        this.leader.renewedAtMs = this.wallClockMs;
        return [{ term: this.term }];
      default:
        throw new Error(`The simulated coordinator's database does not know the statement ${statement}`);
    }
  }

  takeSnapshot(): Snapshot {
    const records = [...this.records].map(([gid, rows]): [number, LogRow[]] => [gid, [...rows]]);
    const [open, leader] = [[...this.open], { ...this.leader }];
    const restore = (): void => {
      refill(this.records, records);
      this.open.clear();
      for (const gid of open) this.open.add(gid);
      this.leader = leader;
    };
    return { text: JSON.stringify([records, leader.term]), restore };
  }

  /** Whether a coordinator of this term may write. */
  isCurrent(term: number): boolean {
    return term === this.term;
  }

  private write(values: readonly unknown[]): object[] {
    const [gids, kinds, bodies, term] = values as [string[], RecordKind[], (string | null)[], number];
    if (!this.isCurrent(term)) return [];
    gids.forEach((gid, index) => {
      const body = bodies[index] ?? null;
      const kind = kinds[index] ?? 'begin';
      if (this.has(indexOfGid(gid), kind)) return;
      this.add({ gid, kind, body: body === null ? null : (JSON.parse(body) as LogRow['body']) }, term);
    });
    return [{ term }];
  }

  private add(row: LogRow, term: number): void {
    const gid = indexOfGid(row.gid);
    const rows = this.records.get(gid);
    if (rows === undefined) this.records.set(gid, [row]);
    // A reader gets the begin record first.
    else if (row.kind === 'begin') rows.unshift(row);
    else rows.push(row);
    if (this.has(gid, 'begin') && !this.has(gid, 'end')) this.open.add(gid);
    else this.open.delete(gid);
    const record = toRecord(row);
    if (record !== undefined) this.watch({ gid, record }, term);
  }

  private rowsOf(gid: number): readonly LogRow[] {
    return this.records.get(gid) ?? none;
  }

  /** It jumps in every schedule, since nothing may depend on it. */
  private get wallClockMs(): number {
    const { nowMs } = this.world;
    return nowMs + (clockOffsetsMs[Math.floor(nowMs / betweenJumpsMs) % clockOffsetsMs.length] ?? 0);
  }
}

function toRecord({ kind, body }: LogRow): LogRecord | undefined {
  if (kind === 'undoing' || kind === 'repaired') return undefined;
  if (kind === 'abort') return { kind, code: body?.code ?? '' };
  return kind === 'diverged' ? { kind, branches: body?.diverged ?? [] } : { kind };
}
