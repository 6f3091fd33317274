import { bucketBits, bucketOf } from '#database/contexts/account-shards.js';
import { newGid } from '#transactions/branches/new-gid.js';

export { bucketOf, shardOfAccount } from '#database/contexts/account-shards.js';

/**
 * Creates a UUIDv7 for an order of the account. It ends with the bucket of the account: two hexadecimal digits of the
 * random bits. So both ids determine the shard ("Sharding & IDs at Instagram", 2012: logical shards in the id).
 */
export function newOrderId(accountId: string): string {
  const digits = bucketBits / 4;
  const bucket = bucketOf(accountId).toString(16).padStart(digits, '0');
  return newGid().slice(0, -digits) + bucket;
}

/** From 0. @param orderId a UUID; an id from elsewhere gives any shard, which does not contain it */
export function shardOfOrder(orderId: string, shards: number): number {
  return Number.parseInt(orderId.slice(-bucketBits / 4), 16) % shards;
}
