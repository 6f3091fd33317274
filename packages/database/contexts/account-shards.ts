import { hash } from 'node:crypto';

/** Each account belongs to one bucket permanently, and buckets are assigned to shards. */
export const bucketBits = 8;

/** 0 to 255. @param accountId in lower case, as in a token */
export function bucketOf(accountId: string): number {
  return Number.parseInt(hash('sha256', accountId).slice(0, bucketBits / 4), 16);
}

/** From 0. @param shards number of shards */
export function shardOfAccount(accountId: string, shards: number): number {
  return bucketOf(accountId) % shards;
}
