import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { leadershipTimings } from '#protocols/failover/leadership.js';
import { createLogger } from '#service-kit/logging/logger.js';
import type { StoreClient } from '#service-kit/store/store-client.js';
import { StoreLeadership } from './store-leadership.js';

const { leaseMs, renewMs } = leadershipTimings;
const logger = createLogger({ name: 'test', service: 'database-failover', logLevel: 'silent' });
const stepMs = 10;
const promiseLatencyMs = 100;

type Outage = 'hangs' | 'refuses connections';

/** An instance whose store grants it the key, or names another holder, until `outage` is set. */
class Instance {
  outage: Outage | undefined;
  other: Instance | undefined;
  readonly leadership: StoreLeadership;

  constructor(role: 'active' | 'standby') {
    const holder = { key: Buffer.from('/database-failover/leadership'), value: 'active', lease: 1n };
    const header = { revision: 1n };
    const store = {
      prefix: '/',
      range: this.replying({ header, kvs: role === 'active' ? [] : [holder] }),
      revision: this.replying(header.revision),
      grant: this.replying({ ID: 1n }),
      transact: this.replying({ header, succeeded: true }),
      keepAlive: this.replying({ TTL: 1n }),
    };
    this.leadership = new StoreLeadership({
      store: store as unknown as StoreClient,
      address: role,
      logger,
      askOthers: async () => {
        const isPromised = this.other?.leadership.promise() === true;
        await sleep(promiseLatencyMs);
        return isPromised;
      },
      began: () => undefined,
      seen: () => undefined,
    });
    this.leadership.start();
  }

  /** The last argument of each request is its timeout. */
  private replying(reply: unknown) {
    return async (...args: unknown[]) => {
      if (this.outage === undefined) return { outcome: 'success', reply };
      if (this.outage === 'hangs') await sleep(Number(args.at(-1)));
      return { outcome: 'timeout' };
    };
  }
}

function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => {
    setTimeout(resolve, ms);
  });
}

/** Both instances, just after the standby's latest request, which follows the active one's by `offsetMs`. */
async function startBoth(offsetMs: number): Promise<[active: Instance, standby: Instance]> {
  const active = new Instance('active');
  await jest.advanceTimersByTimeAsync(offsetMs);
  const standby = new Instance('standby');
  active.other = standby;
  await jest.advanceTimersByTimeAsync(2 * leaseMs);
  expect(active.leadership.isActive()).toBe(true);
  return [active, standby];
}

/** Time until the instance stops acting; Infinity if it acts for ten leases. */
async function measureActiveMs({ leadership }: Instance): Promise<number> {
  for (let elapsedMs = 0; elapsedMs < 10 * leaseMs; elapsedMs += stepMs) {
    if (!leadership.isActive()) return elapsedMs;
    await jest.advanceTimersByTimeAsync(stepMs);
  }
  return Number.POSITIVE_INFINITY;
}

beforeEach(() => {
  jest.useFakeTimers();
});
afterEach(() => {
  jest.useRealTimers();
});

describe.each<Outage>(['hangs', 'refuses connections'])('while the store %s', (outage) => {
  it.each([0, stepMs, renewMs / 2, renewMs - stepMs])(
    'the active instance keeps acting, also if the standby has heard the store %d ms later',
    async (offsetMs) => {
      const [active, standby] = await startBoth(offsetMs);
      active.outage = outage;
      standby.outage = outage;
      expect(await measureActiveMs(active)).toBe(Number.POSITIVE_INFINITY);
    },
  );

  it('the active instance stops within its lease if the standby still reaches the store', async () => {
    const [active] = await startBoth(stepMs);
    active.outage = outage;
    expect(await measureActiveMs(active)).toBeLessThanOrEqual(leaseMs);
  });

  it('the active instance stops within its lease if the standby does not respond', async () => {
    const [active, standby] = await startBoth(stepMs);
    active.outage = outage;
    standby.outage = outage;
    active.other = undefined;
    expect(await measureActiveMs(active)).toBeLessThanOrEqual(leaseMs);
  });
});
