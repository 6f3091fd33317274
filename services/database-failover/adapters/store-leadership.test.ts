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
  latencyMs = 0;
  readonly leadership: StoreLeadership;

  constructor(role: 'active' | 'standby', patience = 1, replies = {}) {
    const holder = { key: Buffer.from('/database-failover/leadership'), value: 'active', lease: 1n };
    const header = { revision: 1n };
    const store = {
      prefix: '/',
      range: this.replying({ header, kvs: role === 'active' ? [] : [holder] }),
      revision: this.replying(header.revision),
      grant: this.replying({ ID: 1n }),
      transact: this.replying({ header, succeeded: true }),
      keepAlive: this.replying({ TTL: 1n }),
      ...replies,
    };
    this.leadership = new StoreLeadership({
      store: store as unknown as StoreClient,
      address: role,
      logger,
      patience,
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
      const timeoutMs = Number(args.at(-1));
      if (this.latencyMs > 0) await sleep(Math.min(this.latencyMs, timeoutMs));
      if (this.latencyMs > timeoutMs) return { outcome: 'timeout' };
      if (this.outage === undefined) return { outcome: 'success', reply };
      if (this.outage === 'hangs') await sleep(timeoutMs);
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
async function startBoth(offsetMs: number, patience = 1): Promise<[active: Instance, standby: Instance]> {
  const active = new Instance('active', patience);
  await jest.advanceTimersByTimeAsync(offsetMs);
  const standby = new Instance('standby', patience);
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

describe('with a patience of 4', () => {
  it('a lone instance stays active while each response takes a second', async () => {
    const [active] = await startBoth(0, 4);
    active.other = undefined;
    active.latencyMs = 1_000;
    expect(await measureActiveMs(active)).toBe(Number.POSITIVE_INFINITY);
  });

  it('the instance stops within the lease that it has requested', async () => {
    let grantedMs = 0;
    const grant = (seconds) => {
      grantedMs = seconds * 1_000;
      return { outcome: 'success', reply: { ID: 1n } };
    };
    const active = new Instance('active', 4, { grant });
    await jest.advanceTimersByTimeAsync(2 * leaseMs);
    active.outage = 'hangs';
    expect(grantedMs).toBe(4 * leaseMs);
    expect(await measureActiveMs(active)).toBe(grantedMs);
  });

  it('promises bridge an outage of the store, and each promise keeps its short duration', async () => {
    const [active, standby] = await startBoth(stepMs, 4);
    active.outage = 'hangs';
    standby.outage = 'hangs';
    expect(await measureActiveMs(active)).toBe(Number.POSITIVE_INFINITY);
    active.other = undefined;
    expect(await measureActiveMs(active)).toBeLessThanOrEqual(leaseMs);
  });
});

it('an instance that finds its own key after a lost response acts only once it has renewed the lease', async () => {
  const kvs = [];
  let renewal: object = { outcome: 'timeout' };
  const { leadership } = new Instance('active', 1, {
    range: () => ({ outcome: 'success', reply: { kvs } }),
    transact: () => {
      kvs.push({ key: Buffer.from('/database-failover/leadership'), lease: 1n });
      return { outcome: 'timeout' };
    },
    keepAlive: () => renewal,
  });
  await jest.advanceTimersByTimeAsync(leaseMs + 2 * renewMs);
  expect(kvs).toHaveLength(1);
  expect(leadership.isActive()).toBe(false);
  renewal = { outcome: 'success', reply: { TTL: 1n } };
  await jest.advanceTimersByTimeAsync(renewMs);
  expect(leadership.isActive()).toBe(true);
});
