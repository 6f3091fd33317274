import type { Server } from 'node:http';
import { z } from 'zod';

import { disturbanceLimits } from '#contract/faults/disturbance.js';
import { TimedFaults } from '#service-kit/disturbances/timed-faults.js';
import { newAdminServer } from '../admin-server.js';
import type { NetworkFault } from './proxied-connection.js';
import { proxyStates, type TcpProxy } from './tcp-proxy.js';

const { maxForMs, maxByMs } = disturbanceLimits;
const durationSchema = z.int().min(1).max(maxForMs);

const changeSchema = z.strictObject({ state: z.enum(proxyStates), ttlMs: durationSchema.default(maxForMs) });

const faultSchema = z.strictObject({
  process: z.string(),
  with: z.array(z.string()).optional(),
  from: z.array(z.string()).optional(),
  forMs: durationSchema,
  delayMs: z.int().min(1).max(maxByMs).optional(),
});

/**
 * HTTP control of the proxies. `GET /proxies`, `PUT /proxies/NAME` with `{state, ttlMs}` and `DELETE /proxies` act on
 * single proxies. `POST /faults` and `DELETE /faults/ID` act on the connections of a process, or of a group.
 */
export function newTcpProxyControl(proxies: readonly TcpProxy[], adminToken: string): Server {
  const apply = (): void => {
    for (const proxy of proxies) proxy.disturb(faults.active);
  };
  const faults = new TimedFaults<NetworkFault>(apply);
  return newAdminServer(adminToken, async (call, body) => {
    if (call === 'POST /faults') {
      const { forMs, delayMs, ...separation } = faultSchema.parse(body);
      const id = faults.add({ ...separation, delayMs, hasActed: false }, forMs);
      apply();
      return { id };
    }
    const [, id] = /^DELETE \/faults\/([\w-]+)$/.exec(call) ?? [];
    if (id !== undefined) return { acted: faults.end(id)?.hasActed ?? false };
    return changeProxies(proxies, call, body);
  });
}

async function changeProxies(proxies: readonly TcpProxy[], call: string, body: unknown): Promise<unknown> {
  if (call === 'DELETE /proxies') await Promise.all(proxies.map((proxy) => proxy.set('open', 0)));
  if (call === 'DELETE /proxies' || call === 'GET /proxies') return proxies.map((proxy) => proxy.status());
  const name = decodeURIComponent(/^PUT \/proxies\/([^/?]+)$/.exec(call)?.[1] ?? '');
  const proxy = proxies.find((one) => one.name === name);
  if (proxy === undefined) return undefined;
  const { state, ttlMs } = changeSchema.parse(body);
  await proxy.set(state, ttlMs);
  return proxy.status();
}
