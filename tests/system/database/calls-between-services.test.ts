import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { afterEach, describe, expect, it } from '@jest/globals';
import { InventoryService, type QuoteReply } from '#generated/tristate/inventory/v1/inventory.js';
import { Problem } from '#contract/errors/problem.js';
import { findFreePorts } from '#launcher/system/ports.js';
import { Callers, hashOfKey } from '#service-kit/auth/callers.js';
import type { CallSettings, ServiceClients } from '#service-kit/calls/service-clients.js';
import type { ServiceServer } from '#service-kit/calls/service-server.js';
import { unary } from '#service-kit/grpc/unary-handler.js';
import { currentScope, runInScope } from '#service-kit/logging/correlation.js';
import { newClientsForTest, newServerForTest, transports } from '../integration/transports-for-test.js';

const key = 'k'.repeat(32);
const callers = new Callers({ order: hashOfKey(key), account: hashOfKey('a'.repeat(32)) });
const none: QuoteReply = { prices: [] };

/** What every transport of calls guarantees, with real servers. */
describe.each(transports)('a call to another service over %s', (transport) => {
  const ends: (() => unknown)[] = [];
  afterEach(async () => {
    for (const end of ends.splice(0).reverse()) await end();
  });

  async function serve(answer: () => Promise<QuoteReply>, at?: string): Promise<[string, ServiceServer]> {
    const server = newServerForTest(transport, 'inventory-1', callers);
    server.add(InventoryService, { quote: unary(answer) });
    const [free = 0] = await findFreePorts(1);
    const port = Number(at?.split(':')[1] ?? free);
    await server.listen({ host: '127.0.0.1', port });
    ends.push(() => server.close());
    return [`127.0.0.1:${port}`, server];
  }

  function call(addresses: readonly string[], withKey = key): ServiceClients {
    const clients = newClientsForTest(transport, withKey, addresses);
    ends.push(() => clients.close());
    return clients;
  }

  const ask = (clients: ServiceClients, settings: CallSettings = {}, withinMs = 5_000) =>
    clients.ask('inventory', InventoryService.quote, { skus: [] }, Date.now() + withinMs, settings);

  it('succeeds, and has the correlation id and the deadline of its request', async () => {
    const scopes: unknown[] = [];
    const [address] = await serve(() => {
      const { correlationId, deadlineAtMs = 0 } = currentScope() ?? {};
      scopes.push([correlationId, Math.round((deadlineAtMs - Date.now()) / 1_000) <= 5]);
      return Promise.resolve(none);
    });
    const result = await runInScope({ correlationId: 'request-1' }, () => ask(call([address])));
    expect(result).toEqual({ outcome: 'success', reply: none });
    expect(scopes).toEqual([['request-1', true]]);
  });

  it('fails with the code of a rejection', async () => {
    const [address] = await serve(() => Promise.reject(new Problem('validation-failed', 'too many')));
    expect(await ask(call([address]))).toMatchObject({ outcome: 'failure', code: 'validation-failed' });
  });

  it.each<[string, () => Promise<QuoteReply>]>([
    ['the method crashes', () => Promise.reject(new Error('the disk is full'))],
    ['no reply arrives', () => new Promise((resolve) => setTimeout(() => resolve(none), 400).unref())],
  ])('has an unknown outcome if %s', async (_name, answer) => {
    const [address] = await serve(answer);
    expect(await ask(call([address]), {}, 200)).toEqual({ outcome: 'timeout' });
  });

  it('does nothing for a service without permission', async () => {
    let calls = 0;
    const [address] = await serve(() => Promise.resolve({ prices: [{ sku: '', priceMinor: (calls += 1) }] }));
    expect(await ask(call([address], 'a'.repeat(32)))).toMatchObject({ outcome: 'failure' });
    expect(calls).toBe(0);
  });
});

describe('a call over the RPC that never began', () => {
  const clients = (addresses: readonly string[]): ServiceClients => newClientsForTest('rpc', key, addresses);
  const ask = (caller: ServiceClients) =>
    caller.ask('inventory', InventoryService.quote, { skus: [] }, Date.now() + 5_000);

  it('goes to another instance if the first one accepts connections, and is silent', async () => {
    const silent = createServer().listen(0, '127.0.0.1');
    await once(silent, 'listening');
    const [port = 0] = await findFreePorts(1);
    const server = newServerForTest('rpc', 'inventory-2', callers);
    server.add(InventoryService, { quote: unary(() => Promise.resolve(none)) });
    await server.listen({ host: '127.0.0.1', port });
    const caller = clients([`127.0.0.1:${(silent.address() as AddressInfo).port}`, `127.0.0.1:${port}`]);
    // One of the first two calls begins with the silent instance.
    const calls = [1, 2].map(() =>
      caller.ask('inventory', InventoryService.quote, { skus: [] }, Date.now() + 2_000),
    );
    const outcomes = (await Promise.all(calls)).map(({ outcome }) => outcome);
    expect(outcomes).toEqual(['success', 'success']);
    caller.close();
    await server.close();
    silent.close();
  });

  it('is a failure, and is retried on another instance although it is not idempotent', async () => {
    const [down = 0, up = 0] = await findFreePorts(2);
    const caller = clients([`127.0.0.1:${down}`, `127.0.0.1:${up}`]);
    expect(await ask(caller)).toEqual({ outcome: 'failure', code: 'unreachable' });
    let calls = 0;
    const server = newServerForTest('rpc', 'inventory-2', callers);
    server.add(InventoryService, {
      quote: unary(() => Promise.resolve({ prices: [{ sku: 'tea', priceMinor: (calls += 1) }] })),
    });
    await server.listen({ host: '127.0.0.1', port: up });
    const outcomes: string[] = [];
    // Each call earns a part of a retry.
    for (let call = 0; call < 60; call += 1) outcomes.push((await ask(caller)).outcome);
    expect(outcomes.slice(-20)).toEqual(Array.from({ length: 20 }, () => 'success'));
    expect(calls).toBe(outcomes.filter((outcome) => outcome === 'success').length);
    caller.close();
    await server.close();
  });
});
