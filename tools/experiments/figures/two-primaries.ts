import { readUnverified } from '#database/consistency/session-token.js';
import { unplacedLsn } from '#database/consistency/current-wal.js';
import type { Request } from './observation.js';

/** A confirmed order, which the primary of an epoch has written between `dueMs` and `doneMs`. */
export interface Confirmation extends Pick<Request, 'dueMs' | 'doneMs'> {
  readonly cluster: number;
  readonly epoch: number;
}

/** The session of a confirmed order has a position in each cluster that its instance has written to. */
export function confirmationsOf({ session, dueMs, doneMs }: Request): Confirmation[] {
  const entries = session === undefined ? undefined : readUnverified(session)?.positions.entries;
  return Array.from(entries ?? []).flatMap(([cluster, { written }]) =>
    // Without a position, the primary has changed during the request.
    written.epoch === 0 || written.lsn === unplacedLsn
      ? []
      : [{ cluster, epoch: written.epoch, dueMs, doneMs }],
  );
}

/**
 * The longest time from the first confirmation on a new primary to the last one on a predecessor, or 0. It counts from the
 * response to the one until the request for the other. So a late response never looks like a second primary.
 */
export function twoPrimariesMs(confirmations: readonly Confirmation[]): number {
  const epochs = new Map<
    string,
    { cluster: number; epoch: number; firstDoneMs: number; lastDueMs: number }
  >();
  for (const { cluster, epoch, dueMs, doneMs } of confirmations) {
    const key = `${cluster} ${epoch}`;
    const { firstDoneMs = doneMs, lastDueMs = dueMs } = epochs.get(key) ?? {};
    epochs.set(key, {
      cluster,
      epoch,
      firstDoneMs: Math.min(firstDoneMs, doneMs),
      lastDueMs: Math.max(lastDueMs, dueMs),
    });
  }
  const spans = [...epochs.values()];
  const overlaps = spans.flatMap((earlier) =>
    spans
      .filter(({ cluster, epoch }) => cluster === earlier.cluster && epoch > earlier.epoch)
      .map((later) => earlier.lastDueMs - later.firstDoneMs),
  );
  return Math.max(0, ...overlaps);
}

/**
 * Groups confirmed orders by the epoch of the primary that confirmed them, oldest first. The epoch is read from each
 * order's session token. Orders whose token lacks it form a last group with the epoch null. Returns no groups unless
 * the primary of a cluster has changed.
 */
export function groupByPrimary(confirmed: readonly Request[]): { epoch: number | null; orders: Request[] }[] {
  const confirmations = confirmed.map(confirmationsOf);
  const all = confirmations.flat();
  const firstEpochs = new Map(all.toReversed().map(({ cluster, epoch }) => [cluster, epoch]));
  const changed = all.find(({ cluster, epoch }) => epoch !== firstEpochs.get(cluster))?.cluster;
  if (changed === undefined) return [];
  const epochs = confirmations.map((own) => own.find(({ cluster }) => cluster === changed)?.epoch ?? null);
  return [...new Set(epochs)]
    .sort((one, other) => (one ?? Infinity) - (other ?? Infinity))
    .map((epoch) => ({ epoch, orders: confirmed.filter((_, index) => epochs[index] === epoch) }));
}
