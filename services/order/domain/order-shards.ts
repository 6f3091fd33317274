import { hash } from 'node:crypto';
import { newGid } from '#transactions/branches/new-gid.js';

/**
 * Each account belongs to one bucket permanently, and buckets are assigned to shards. An order's id ends with
 * the bucket of its account: two hexadecimal digits of the UUIDv7's random bits. So both ids determine the
 * shard ("Sharding & IDs at Instagram", 2012: logical shards in the id).
 */
const bucketBits = 8;

/** 0 to 255. @param accountId in lower case, as in a token */
export function bucketOf(accountId: string): number {
  return Number.parseInt(hash('sha256', accountId).slice(0, bucketBits / 4), 16);
}

/** Creates a UUIDv7 for an order of the account. */
export function newOrderId(accountId: string): string {
  const digits = bucketBits / 4;
  const bucket = bucketOf(accountId).toString(16).padStart(digits, '0');
  return newGid().slice(0, -digits) + bucket;
}

/** From 0. @param shards number of shards */
export function shardOfAccount(accountId: string, shards: number): number {
  return bucketOf(accountId) % shards;
}

/** From 0. @param orderId a UUID; an id from elsewhere gives any shard, which does not contain it */
export function shardOfOrder(orderId: string, shards: number): number {
  return Number.parseInt(orderId.slice(-bucketBits / 4), 16) % shards;
}
