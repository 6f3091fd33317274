import { readFileSync } from 'node:fs';
import path from 'node:path';
import { afterEach, expect, it } from '@jest/globals';
import { z } from 'zod';
import { auditEntrySchema, faultListSchema, transactionSchema } from '#contract/control/fault-schemas.js';
import { expectProblem } from './expect-problem.js';
import { finalOrder } from './place-order.js';
import { cliPath, tristate, type TestShop } from './shop.js';
import { type Answer, Customer, plentifulProducts, ShopClient } from './shop-client.js';
import { waitUntil } from './wait-until.js';

/**
 * Faults in a running shop: invalid ones are rejected, valid ones act, and all end by themselves. The tests
 * observe a fault by its effect on an order, not by the response of the control plane.
 */

const DEADLINE_MS = 20_000;
/** An order gets its response after 2 s if its outcome is not known by then. */
const LATE = { action: 'delay', durationMs: 3_000 };
const POINT = 'coordinator.decision.before-log';
const FAULT = { point: POINT, ...LATE, ttlMs: 60_000 };

const auditSchema = z.object({ entries: z.array(auditEntrySchema) });

const BAD: [name: string, change: Record<string, unknown>, status: number, code: string][] = [
  ['an unknown failpoint', { point: 'coordinator.decision.after-lunch' }, 422, 'unknown-failpoint'],
  ['an empty failpoint', { point: '' }, 422, 'unknown-failpoint'],
  ['a failpoint that is no text', { point: 7 }, 400, 'validation-failed'],
  ['an unknown action', { action: 'explode', durationMs: undefined }, 422, 'unknown-action'],
  ['a shell command', { action: '; reboot', durationMs: undefined }, 422, 'unknown-action'],
  [
    'a message lost in a log',
    { action: 'drop-reply', durationMs: undefined },
    422,
    'action-not-possible-here',
  ],
  ['a process that does not exist', { process: 'coordinator-9' }, 422, 'unknown-target'],
  ['a process that never gets there', { process: 'inventory-1' }, 422, 'unknown-target'],
  ['no time to live', { ttlMs: undefined }, 400, 'validation-failed'],
  ['a time to live below a second', { ttlMs: 999 }, 400, 'validation-failed'],
  ['a time to live over ten minutes', { ttlMs: 600_001 }, 400, 'validation-failed'],
  ['a time to live that is text', { ttlMs: '5000' }, 400, 'validation-failed'],
  ['a percentage of 0', { percent: 0 }, 400, 'validation-failed'],
  ['a percentage of 101', { percent: 101 }, 400, 'validation-failed'],
  ['no times at all', { times: 0 }, 400, 'validation-failed'],
  ['half a time', { times: 1.5 }, 400, 'validation-failed'],
  ['the time before the first', { nth: 0 }, 400, 'validation-failed'],
  ['a delay of an hour', { durationMs: 3_600_000 }, 400, 'validation-failed'],
  ['a crash that takes a while', { action: 'crash' }, 400, 'validation-failed'],
  ['a correlation id with a line break', { correlationId: 'a\nb' }, 400, 'validation-failed'],
  ['a field that is none', { pid: 1 }, 400, 'validation-failed'],
];

export function describeFaults(shop: () => TestShop): void {
  const admin = (): ShopClient => new ShopClient(shop().url, shop().adminToken);

  const list = async (): Promise<z.infer<typeof faultListSchema>> =>
    faultListSchema.parse((await admin().get('/control/faults')).body);
  const audit = async (): Promise<unknown[]> =>
    auditSchema.parse((await admin().get('/control/faults/audit')).body).entries;
  const add = async (body: object): Promise<string> => {
    const answer = await admin().call('POST', '/control/faults', { body });
    expect([answer.status, answer.text]).toEqual([201, expect.stringContaining('"unreached":[]')]);
    return z.object({ id: z.string() }).parse(answer.body).id;
  };
  /** 201 without a delay of the decision, otherwise 202. */
  const order = async (
    correlationId?: string,
    productIndex = 0,
  ): Promise<{ answer: Answer; customer: Customer }> => {
    const customer = await Customer.open(shop().url);
    const product = (await plentifulProducts(customer))[productIndex];
    const answer = await customer.call('POST', '/api/orders', {
      body: { items: [{ sku: product.sku, quantity: 1 }], protocol: '2pc' },
      headers: {
        'idempotency-key': customer.owner,
        ...(correlationId === undefined ? {} : { 'x-correlation-id': correlationId }),
      },
    });
    return { answer, customer };
  };
  const statusOfAnOrder = async (correlationId?: string): Promise<number> =>
    (await order(correlationId)).answer.status;

  afterEach(async () => {
    expect((await admin().call('DELETE', '/control/faults')).status).toBe(200);
  });

  it.each(BAD)('rejects %s, and changes nothing', async (_name, change, status, code) => {
    const before = [await list(), await audit()];
    const answer = await admin().call('POST', '/control/faults', { body: { ...FAULT, ...change } });
    expectProblem(answer, status, code);
    expect([await list(), await audit()]).toEqual(before);
  });

  it('rejects requests without the admin token, and counts them', async () => {
    const before = [await list(), await audit()];
    const customer = await Customer.open(shop().url);
    const guest = new ShopClient(shop().url);
    const calls: [string, string, object?][] = [
      ['POST', '/control/faults', FAULT],
      ['DELETE', '/control/faults'],
      ['DELETE', '/control/faults/some-id'],
      ['GET', '/control/faults'],
      ['GET', '/control/faults/points'],
      ['GET', '/control/faults/audit'],
      ['POST', '/control/traces', { correlationId: 'a', ttlMs: 5_000 }],
      ['GET', '/control/transactions/00000000-0000-7000-8000-000000000000'],
      ['POST', '/control/transactions/00000000-0000-7000-8000-000000000000/repair'],
    ];
    for (const [method, path, body] of calls) {
      expectProblem(await guest.call(method, path, { body }), 401, 'unauthenticated');
      expectProblem(await customer.call(method, path, { body }), 403, 'forbidden');
    }
    expect([await list(), await audit()]).toEqual(before);
    const { processes } = await shop().status();
    const port = processes.find(({ name }) => name === 'control-plane')?.port;
    const metrics = await new ShopClient(`http://127.0.0.1:${port}`).get('/metrics');
    expect(metrics.text).toMatch(/http_problems_total\{[^}]*code="forbidden"[^}]*\} 9$/m);
    expect(metrics.text).toMatch(/http_problems_total\{[^}]*code="unknown-failpoint"[^}]*\} \d+$/m);
  });

  it('responds 404 for an unknown fault or transaction', async () => {
    expectProblem(await admin().call('DELETE', '/control/faults/nope'), 404, 'unknown-fault');
    const gid = '00000000-0000-7000-8000-000000000000';
    expectProblem(await admin().get(`/control/transactions/${gid}`), 404, 'unknown-transaction');
    expectProblem(await admin().get('/control/transactions/nope'), 400, 'validation-failed');
    expectProblem(await admin().call('POST', '/control/transactions/nope/repair'), 400, 'validation-failed');
  });

  it('affects only one request, and ends after its time to live', async () => {
    const id = await add({ ...FAULT, ttlMs: 8_000, correlationId: 'only-me' });
    expect(await statusOfAnOrder('only-me')).toBe(202);
    // The delayed order still locks the stock of its product, so this order buys a different product.
    expect((await order('somebody-else', 1)).answer.status).toBe(201);
    await waitUntil('the fault has ended', DEADLINE_MS, async () => {
      return (await list()).faults.length === 0 || undefined;
    });
    expect((await list()).ended[0]).toMatchObject({ id, ended: 'time-is-up', acted: 1 });
    expect(await statusOfAnOrder('only-me')).toBe(201);
    expect((await audit())[0]).toMatchObject({ who: 'control-plane', what: 'fault-ended' });
    const log = readFileSync(path.join(shop().stateFolder, 'logs', 'control-plane.log'), 'utf8');
    expect(log).toMatch(new RegExp(`"audit":true.*"fault-ended".*${id}`));
  });

  it('ends when the control plane is killed', async () => {
    await add(FAULT);
    expect(await statusOfAnOrder()).toBe(202);
    process.kill(await shop().pidOf('control-plane'), 'SIGKILL');
    await waitUntil('orders are in time again', DEADLINE_MS, async () => {
      return (await statusOfAnOrder()) === 201 || undefined;
    });
    const answered = await waitUntil('the control plane is back', DEADLINE_MS, async () => {
      const answer = await admin().get('/control/faults');
      return answer.status === 200 ? answer : undefined;
    });
    expect(answered.body).toEqual({ faults: [], ended: [] });
    await add({ ...FAULT, ttlMs: 10_000 });
    expect(await statusOfAnOrder()).toBe(202);
  });

  it('kills a process once, and shows the history of the order', async () => {
    const before = (await shop().status()).processes;
    const trace = { correlationId: 'watched', ttlMs: 60_000 };
    expect((await admin().call('POST', '/control/traces', { body: trace })).status).toBe(201);
    const id = await add({ point: 'coordinator.decision.after-log', action: 'crash', ...trace });
    const { answer, customer } = await order('watched');
    const final = await finalOrder(customer, answer);
    expect(final.status).toBe('CONFIRMED');
    expect((await list()).ended[0]).toMatchObject({ id, ended: 'acted-often-enough', acted: 1 });
    // The order is CONFIRMED by its own branch. The transaction ends after the response of the last branch.
    const events = await waitUntil(
      'the process is back and the transaction has ended',
      DEADLINE_MS,
      async () => {
        const found = await admin().get(`/control/transactions/${final.id}`);
        const seen = transactionSchema.parse(found.body).events;
        const kinds = new Set(seen.map(({ what }) => what.kind));
        return kinds.has('restarted') && kinds.has('ended') ? seen : undefined;
      },
    );
    const victim = events.find(({ what }) => what.kind === 'fault')?.process ?? '';
    expect(await shop().pidOf(victim)).not.toBe(before.find(({ name }) => name === victim)?.pid);
    const kinds = events.filter(({ process }) => process === victim).map(({ what }) => what.kind);
    const inOrder = (['received', 'logged', 'fault', 'crashed', 'restarted'] as const).map((kind) =>
      kinds.indexOf(kind),
    );
    expect(inOrder).not.toContain(-1);
    expect([...inOrder].sort((one, other) => one - other)).toEqual(inOrder);
    expect(events.map(({ what }) => what.kind).lastIndexOf('ended')).toBeGreaterThan(
      events.findIndex(({ what }) => what.kind === 'crashed'),
    );
    expect([...events].sort((one, other) => one.atUs - other.atUs)).toEqual(events);
  });

  it('are added, listed and cleared on the command line, which suggests names after a typing error', async () => {
    const state = ['--state', shop().stateFolder];
    const points = await tristate(['fault', 'points', 'coordinator.decision', '--json'], cliPath);
    expect(JSON.parse(points.stdout)).toEqual({
      points: ['before-log', 'after-log'].map((moment) => ({
        point: `coordinator.decision.${moment}`,
        actions: ['crash', 'pause', 'delay', 'error'],
      })),
    });
    const added = await tristate(['fault', 'add', POINT, 'delay', '--ttl', '30', '--nth', '3', ...state]);
    expect([added.exitCode, added.stdout]).toEqual([0, expect.stringContaining(`${POINT}  delay`)]);
    const listed = await tristate(['fault', 'list', '--json', ...state]);
    const [fault] = faultListSchema.parse(JSON.parse(listed.stdout)).faults;
    const cleared = await tristate(['fault', 'clear', fault?.id ?? '', ...state]);
    expect([cleared.exitCode, (await list()).faults]).toEqual([0, []]);
    const mistyped = await tristate([
      'fault',
      'add',
      'coordinator.decison.before-log',
      'crash',
      '--ttl',
      '5',
      ...state,
    ]);
    expect([mistyped.exitCode, mistyped.stderr]).toEqual([
      1,
      expect.stringContaining(`Did you mean ${POINT}?`),
    ]);
    const endless = await tristate(['fault', 'add', POINT, 'crash', ...state]);
    expect([endless.exitCode, endless.stderr]).toEqual([2, expect.stringContaining('--ttl')]);
    expect((await list()).faults).toEqual([]);
    const lag = await tristate(['fault', 'add', 'replica-lag', '--ms', '3000', ...state]);
    expect([lag.exitCode, lag.stdout]).toEqual([0, expect.stringContaining('3000 ms')]);
    expect((await tristate(['fault', 'clear', ...state])).exitCode).toBe(0);
  });
}
