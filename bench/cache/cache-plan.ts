import { join } from 'node:path';
import { root } from '#bootstrap/shared/folders.mjs';

export const peerManifest = join(root, 'bench/cache/peer/package.json');

/** `unshared` is this cache with `sharedForMs: 0`. */
export const sides = ['cache-manager', 'default', 'unshared'] as const;
export type Side = (typeof sides)[number];

export const cachePlan = {
  processes: 4,
  loadMs: 50,
  shortTtlMs: 500,
  /** Concurrent reads of the expired key, in each process. */
  hotReads: 250,
  unknownKeys: 100,
  /** Of each unknown key, in each process. */
  unknownReads: 10,
  keys: 1_000,
  /** Concurrent callers or connections of each process. */
  readers: 16,
};

/** A process reads all ids at once, several times, and reports its loads. Or it reads for a time, and reports its reads. */
export type Task = { readonly ids: readonly string[] } & (
  | { readonly cache: 'lasting' | 'short'; readonly times: number }
  | { readonly seconds: number }
);
