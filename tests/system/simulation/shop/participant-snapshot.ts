import type { Invariants } from '../invariants/invariants.js';
import { OrderDatabase } from './order-database.js';
import type { ParticipantDatabase } from './participant-database.js';
import { refill, type Snapshot } from './simulated-cluster.js';

/** The tables of a participant, and its prepared transactions with their locks. */
export function snapshotOf(database: ParticipantDatabase, invariants: Invariants): Snapshot {
  const [value, held, tried] = [[...database.value], [...database.held], [...database.tried]];
  const [fences, markers] = [[...database.fences], [...database.markers]];
  const prepared = [...database.prepared].map(([gid, one]) => [gid, { ...one }] as const);
  const rows = database instanceof OrderDatabase ? database.rows : new Map<number, never>();
  const orders = [...rows].map(([gid, row]) => [gid, { ...row }] as const);
  return {
    text: JSON.stringify([fences, markers, prepared, orders]),
    restore: () => {
      const lostOrders = [...rows.keys()].filter((gid) => !orders.some(([kept]) => kept === gid));
      database.value.splice(0, Infinity, ...value);
      database.held.splice(0, Infinity, ...held);
      database.tried.clear();
      for (const gid of tried) database.tried.add(gid);
      refill(database.fences, fences);
      refill(database.markers, markers);
      refill(database.prepared, prepared);
      refill(rows, orders);
      database.locks.restart(database.prepared.values());
      invariants.logEndLost(database, lostOrders);
    },
  };
}
