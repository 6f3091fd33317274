import { ruledOut, type Anomaly, type GuaranteedLevel } from '#protocols/consistency/guarantees.js';
import type { Exchange } from '../history.js';

/** Returns the anomalies that a read must not have, by the table of consistency levels in docs/how-it-works/consistency.md. */
export function ruledOutFor({ consistency = 'eventual', sentToken, path }: Exchange): readonly Anomaly[] {
  const [level, strategy] = consistency.split(';strategy=') as [GuaranteedLevel, string | undefined];
  const isOwnData = !path.startsWith('/api/products/');
  const showsOwnWrites = level === 'read-your-writes' || level === 'causal';
  if (level === 'strong') return ruledOut.strong;
  // These reads use the primary for accounts and orders, and promise nothing about products.
  if (strategy === 'primary' || !sentToken) return isOwnData && showsOwnWrites ? ['stale'] : [];
  return ruledOut[level];
}

/** The manual admits that a replica can show a commit "a moment" before the primary does. This is the limit of a moment. */
const maxReplicaLeadMs = 1_000;

/** True if `later` may come from the primary, a moment after `earlier` came from a replica. */
export function isReplicaAhead(earlier: Exchange, later: Exchange): boolean {
  return (
    earlier.method === 'GET' &&
    earlier.readFrom !== later.readFrom &&
    later.lagMs === 0 &&
    later.startedAtMs - earlier.endedAtMs < maxReplicaLeadMs
  );
}
