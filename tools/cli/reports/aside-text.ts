import type { AsideSet } from '#backup/aside-sets.js';
import { mebibytes } from '#backup/backup.js';
import { describeOrders, sumOf } from '#backup/sql.js';
import { alignColumns } from '#rendering/text-table.js';

export const utcMinute = (iso: string): string => `${iso.slice(0, 16).replace('T', ' ')} UTC`;

export const ordersOfSet = ({ orders }: AsideSet): string =>
  orders === undefined ? 'orders that cannot be counted now' : describeOrders(orders);

export function describeSets(sets: readonly AsideSet[]): string {
  const rows = sets.map((set) => [
    set.name,
    utcMinute(set.setAsideAt),
    set.orders === undefined ? 'unknown' : describeOrders(set.orders).replace(/ orders?/, ''),
    mebibytes(set.bytes),
    set.isOfRestore ? 'restore' : 'a failover or evolve',
  ]);
  return alignColumns([['set', 'date', 'orders', 'size', 'set aside by'], ...rows]).join('\n');
}

/** For example `2 sets of former data take 445 MiB.` */
export function describeSpace(sets: readonly AsideSet[]): string {
  const size = mebibytes(sets.reduce((sum, { bytes }) => sum + bytes, 0));
  return sets.length === 1
    ? `1 set of former data takes ${size}.`
    : `${sets.length} sets of former data take ${size}.`;
}

export function setAsJson({ name, setAsideAt, orders, bytes, isOfRestore }: AsideSet): object {
  return { name, setAsideAt, orders: orders === undefined ? null : sumOf(orders), bytes, isOfRestore };
}
