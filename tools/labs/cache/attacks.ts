import { setTimeout as delay } from 'node:timers/promises';
import type { LabHost, RedisControl } from '#hosts/lab-host.js';
import type { Readers, ReadsSummary } from './readers.js';

export const attackNames = ['penetration', 'random', 'breakdown', 'avalanche', 'redis-down'] as const;
export type AttackName = (typeof attackNames)[number];

/** An attack in progress. */
export interface AttackParts {
  readonly host: LabHost;
  readonly redis: RedisControl;
  readonly readers: Readers;
  /** All products of the shop. */
  readonly skus: readonly string[];
  readonly seconds: number;
  readonly perSecond: number;
}

interface Attack {
  /** Some attacks need longer than `seconds` to show their effect. */
  readonly minSeconds: number;
  perform(parts: AttackParts): Promise<ReadsSummary>;
}

/** The TTL of a value with the maximum jitter, plus a second. */
const maxExpirySeconds = 15;
const expireEveryMs = 1_000;
const msPerSecond = 1_000;

const absentSku = 'NO-SUCH-PRODUCT';

export const attacks: Readonly<Record<AttackName, Attack>> = {
  penetration: {
    minSeconds: 1,
    perform: (parts) => readFor(parts, () => absentSku),
  },
  random: {
    minSeconds: 1,
    perform: (parts) => readFor(parts, () => `NO-SUCH-${Math.random().toString(36).slice(2)}`),
  },
  breakdown: {
    minSeconds: 1,
    perform: async (parts) => {
      const [hot = ''] = parts.skus;
      const timer = setInterval(() => void parts.redis.expire(hot).catch(() => undefined), expireEveryMs);
      try {
        return await readFor(parts, () => hot);
      } finally {
        clearInterval(timer);
      }
    },
  },
  avalanche: {
    minSeconds: maxExpirySeconds,
    perform: (parts) => readFor(parts, () => oneOf(parts.skus)),
  },
  'redis-down': {
    minSeconds: 6,
    perform: async (parts) => {
      const [summary] = await Promise.all([readFor(parts, () => oneOf(parts.skus)), breakRedis(parts)]);
      return summary;
    },
  },
};

/** Pauses Redis after a third of the attack, and kills it after two. */
async function breakRedis({ redis, seconds }: AttackParts): Promise<void> {
  const thirdMs = (seconds * msPerSecond) / 3;
  await delay(thirdMs);
  const [resume] = await Promise.all([redis.pause(), delay(thirdMs)]);
  await redis.kill();
  await resume();
}

/** Reads without an attack, for comparison. */
export function visit(parts: AttackParts): Promise<ReadsSummary> {
  return readFor(parts, () => oneOf(parts.skus));
}

function readFor(
  { readers, seconds, perSecond }: Pick<AttackParts, 'readers' | 'seconds' | 'perSecond'>,
  skuOf: () => string,
): Promise<ReadsSummary> {
  const endsAtMs = performance.now() + seconds * msPerSecond;
  return readers.readUntil(() => performance.now() >= endsAtMs, skuOf, perSecond);
}

function oneOf(skus: readonly string[]): string {
  return skus[Math.floor(Math.random() * skus.length)] ?? '';
}
