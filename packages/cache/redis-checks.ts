import type { Redis } from 'ioredis';

/** Never exists. */
const probeKey = 'tristate@probe';

/** A write that changes nothing and is not replicated. Redis refuses it whenever it refuses real writes. */
export function probeWrite(redis: Redis): Promise<unknown> {
  return redis.set(probeKey, '', 'XX');
}

/** Redis is full, is a replica, cannot save to its disk, lacks replicas, or denies the command to this user. */
export function isRefusedWrite(error: unknown): error is Error {
  return (
    error instanceof Error && /\b(OOM|READONLY|MISCONF|NOREPLICAS|MASTERDOWN|NOPERM)\b/.test(error.message)
  );
}

/** Id of the failover that has made this server the primary; undefined if it never was a replica, or does not say. */
export async function readPromotion(redis: Redis): Promise<string | undefined> {
  const info = await redis.info('replication').catch(() => '');
  // A promoted replica takes a new replication id, and keeps that of its former primary as the second one.
  return /^master_replid2:0*[1-9a-f]/m.test(info) ? /^master_replid:(\w+)/m.exec(info)?.[1] : undefined;
}

/** Why this kind of server cannot be the cache; undefined if it can, or does not say what it is. */
export async function whyUnsupported(redis: Redis): Promise<string | undefined> {
  const address = `${redis.options.host}:${redis.options.port}`;
  // Some providers deny INFO. Valkey calls the field server_mode.
  const info = await redis.info('server').catch(() => '');
  const mode = /^(?:redis|server)_mode:(\w+)/m.exec(info)?.[1];
  if (mode === 'sentinel')
    return `${address} is a Redis Sentinel, which stores no data. Name it in redis.sentinels (TRISTATE_REDIS_SENTINELS), and write the URL as redis://MASTER-NAME.`;
  if (mode === 'cluster')
    return `${address} is a node of a Redis Cluster, which is not supported: the cache changes keys of different hash slots in one script. Use a Redis without cluster mode.`;
  return undefined;
}
