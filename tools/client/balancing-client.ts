import { setTimeout as delay } from 'node:timers/promises';
import type { z } from 'zod';

import { type balancingChangeSchema, balancingSchema } from '#contract/control/balancing-openapi.js';
import type { AdminCalls } from './admin-calls.js';

export type Balancing = z.infer<typeof balancingSchema>;
export type BalancingChange = z.infer<typeof balancingChangeSchema>;

/** Strategies and weights by which nginx and the services choose an instance. */
export class BalancingClient {
  constructor(private readonly admin: AdminCalls) {}

  read(): Promise<Balancing> {
    const call = { method: 'GET', path: '/control/balancing' } as const;
    return this.admin.request(call, balancingSchema, 'The balancing could not be read');
  }

  /** Keeps the fields that `change` leaves out. */
  change(change: BalancingChange): Promise<Balancing> {
    const call = { method: 'PUT', path: '/control/balancing', body: change } as const;
    return this.admin.request(call, balancingSchema, 'The balancing could not be changed');
  }
}

/** nginx applies a new configuration within half a second; a loaded machine takes longer. */
const strategyTimeoutMs = 5_000;
const pollMs = 50;
/** For a tenth of a second, workers of the old and of the new configuration answer side by side. */
const minTimesSeen = 4;

/** Waits until nginx chooses instances by a strategy; false after a timeout. */
export async function waitForStrategy(url: string, strategy: string): Promise<boolean> {
  const endsAtMs = Date.now() + strategyTimeoutMs;
  for (let seen = 0; ;) {
    seen = (await strategyOf(url)) === strategy ? seen + 1 : 0;
    if (seen >= minTimesSeen) return true;
    if (Date.now() >= endsAtMs) return false;
    await delay(pollMs);
  }
}

/** Returns the strategy that nginx uses now; undefined without a response. */
export async function strategyOf(url: string): Promise<string | undefined> {
  try {
    const response = await fetch(new URL('/healthz', url), { signal: AbortSignal.timeout(1_000) });
    await response.arrayBuffer();
    return response.headers.get('x-balancing') ?? undefined;
  } catch {
    // A worker that ends closes its connections.
    return undefined;
  }
}
