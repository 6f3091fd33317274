import { overloadedCode } from '#protocols/commit/messages.js';
import { undoneCode } from '#transactions/participant/branch-message.js';
import { endsInParallel } from '#services/order/adapters/orders.js';
import type { Order, OrderStatus } from '#services/order/domain/orders.js';
import { gidOf, indexOfGid } from './orders-to-place.js';
import { gidsOf, ParticipantDatabase } from './participant-database.js';
import type { OpenWork } from './participant-rows.js';

/** The columns of an order besides its status and code, which are its fence. */
interface OrderRow {
  readonly account_id: unknown;
  readonly request_hash: unknown;
  readonly protocol: unknown;
  readonly created_at: Date;
  readonly added_branches: null;
  key: unknown;
  items: unknown;
  total_minor: unknown;
}

/** The statements that show an unacknowledged order as PENDING. */
const reportsStatus = ['order-by-key', 'order-by-id', 'orders-unfinished'];

/** The table of orders, with the statements of the order service. A PENDING order is a branch without a fence. */
export class OrderDatabase extends ParticipantDatabase {
  /** Called for each stored order, with its idempotency key. */
  whenAdded: (gid: number, key: string) => void = () => undefined;
  readonly rows = new Map<number, OrderRow>();
  /** The table `unacknowledged`. */
  private readonly unacknowledged = new Set<number>();

  override locksOf(statement: string, values: readonly unknown[]): number[] {
    switch (statement) {
      case 'order-insert':
      case 'order-insert-annotated':
        // The unique index makes a retry wait for a transaction that changes the order with its key.
        return rowsOf(values).flatMap(([, account, key]) => this.withKey(account, key));
      case 'order-confirm':
      case 'order-cancel':
        return gidsOf(values).filter((gid) => this.isPending(gid));
      case 'order-redo':
      case 'order-undo':
      case 'order-set-prices':
      case 'order-reject':
      case 'order-reject-unpriced':
        return [indexOfGid(values[0] as string)];
      default:
        return [];
    }
  }

  override isPoll(statement: string): boolean {
    return statement === 'orders-unfinished' || super.isPoll(statement);
  }

  override isWork(statement: string): boolean {
    return statement === 'order-confirm';
  }

  override workIn(work: OpenWork, values: readonly unknown[]): object[] {
    const pending = gidsOf(values).filter((gid) => this.isPending(gid));
    for (const gid of pending) work.set(gid, { place: 1, state: 'applied', code: null });
    return pending.map((gid) => ({ id: gidOf(gid), status: 'CONFIRMED' }));
  }

  override execute(statement: string, values: readonly unknown[]): object[] {
    const gids = this.executeOnOrders(statement, values);
    if (gids === undefined) return super.execute(statement, values);
    return gids.flatMap((gid) => {
      const row = this.rows.get(gid);
      const isHidden = reportsStatus.includes(statement) && this.unacknowledged.has(gid);
      const code = isHidden ? null : (this.fences.get(gid)?.code ?? null);
      const status = isHidden ? 'PENDING' : this.statusOf(gid);
      return row === undefined ? [] : [{ id: gidOf(gid), status, code, ...row }];
    });
  }

  /** The orders that the statement returns; undefined for the statements that all participants have. */
  private executeOnOrders(statement: string, values: readonly unknown[]): number[] | undefined {
    const [first, second, third] = values;
    const gid = typeof first === 'string' ? indexOfGid(first) : -1;
    const isUndone = this.fences.get(gid)?.code === undoneCode;
    switch (statement) {
      case 'order-insert':
      case 'order-insert-annotated':
        return rowsOf(values).flatMap((row) => this.insert(row));
      case 'order-by-key':
        return this.withKey(first, second);
      case 'order-by-id':
        return [gid];
      case 'order-status':
        return gidsOf(values);
      case 'order-acknowledge':
        for (const one of gidsOf(values)) if (!this.isPending(one)) this.unacknowledged.delete(one);
        return gidsOf(values);
      case 'orders-unfinished':
        return this.unfinished(this.world.nowMs - (first as number));
      case 'order-set-prices':
        if (!this.isUnpriced(gid)) return [];
        Object.assign(this.rows.get(gid) ?? {}, {
          items: JSON.parse(second as string) as unknown,
          total_minor: third,
        });
        this.markUnacknowledged(gid);
        return [];
      case 'order-reject':
        return this.decideIf(this.isPending(gid), gid, second as string);
      case 'order-reject-unpriced':
        return this.decideIf(this.isUnpriced(gid), gid, second as string);
      case 'order-confirm':
        return gidsOf(values).flatMap((one) => this.decideIf(this.isPending(one), one, null));
      case 'order-cancel':
        return gidsOf(values).flatMap((one, index) =>
          this.decideIf(this.isPending(one), one, (second as string[])[index] ?? ''),
        );
      case 'order-redo': {
        const isAbortedAlone =
          this.statusOf(gid) === 'REJECTED' && this.markers.get(gid)?.state === 'aborted';
        return this.decideIf(isAbortedAlone && !isUndone, gid, null);
      }
      case 'order-undo':
        return this.decideIf(!isUndone, gid, undoneCode);
      default:
        return undefined;
    }
  }

  private insert([
    id,
    account,
    key,
    hash,
    protocol,
    status,
    code,
    items,
    total,
    createdAt,
  ]: unknown[]): number[] {
    if (this.withKey(account, key).length > 0) return [];
    const gid = indexOfGid(id as string);
    this.rows.set(gid, {
      account_id: account,
      key,
      request_hash: hash,
      protocol,
      items: JSON.parse(items as string),
      total_minor: total,
      created_at: new Date(createdAt as string),
      added_branches: null,
    });
    this.markUnacknowledged(gid);
    this.whenAdded(gid, key as string);
    this.decideIf(status === 'REJECTED', gid, code as string);
    return [gid];
  }

  private markUnacknowledged(gid: number): void {
    const { protocol, total_minor: totalMinor } = this.rows.get(gid)!;
    if (totalMinor !== null && endsInParallel({ protocol } as Order)) this.unacknowledged.add(gid);
  }

  /** @param code of a rejection; null confirms the order */
  private decideIf(condition: boolean, gid: number, code: string | null): number[] {
    const row = this.rows.get(gid);
    if (!condition || row === undefined) return [];
    if (code === overloadedCode) row.key = undefined;
    this.setFence(gid, code === null ? 'applied' : 'cancelled', code);
    return [gid];
  }

  private withKey(account: unknown, key: unknown): number[] {
    for (const [gid, row] of this.rows) if (row.key === key && row.account_id === account) return [gid];
    return [];
  }

  private unfinished(beforeMs: number): number[] {
    return [...this.rows].flatMap(([gid, { protocol, created_at: createdAt }]) => {
      const isResumed =
        protocol === 'none' ? this.isUnpriced(gid) : this.isPending(gid) || this.unacknowledged.has(gid);
      return isResumed && createdAt.getTime() < beforeMs ? [gid] : [];
    });
  }

  private isPending(gid: number): boolean {
    return !this.fences.has(gid);
  }

  private isUnpriced(gid: number): boolean {
    return this.isPending(gid) && this.rows.get(gid)?.total_minor === null;
  }

  private statusOf(gid: number): OrderStatus {
    if (this.isPending(gid)) return 'PENDING';
    return this.fences.get(gid)?.state === 'applied' ? 'CONFIRMED' : 'REJECTED';
  }
}

/** A statement gets its rows as one array for each column. */
function rowsOf(values: readonly unknown[]): unknown[][] {
  const columns = values as readonly unknown[][];
  return (columns[0] ?? []).map((_, row) => columns.map((column) => column[row]));
}
