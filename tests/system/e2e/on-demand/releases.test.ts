import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { violatingGids } from '#client/repair-all.js';
import { atomicProtocols, richAccounts } from '../../../support/customer/plan.js';
import { TestCustomer } from '../../../support/customer/test-customer.js';
import { cliPath, patient, tristate, useShop, type TestShop } from '../shop.js';
import { Customer, plentifulProducts } from '../shop-client.js';

const shipped = (name: string) => ['-f', `examples/releases/${name}.yaml`];
const small =
  'postgres.replicas=0,services.database-failover.replicas=0,store.replicas=0,services.search.replicas=0';

function commandsOf(shop: () => TestShop) {
  const attempt = (...args: string[]) => tristate([...args, '--state', shop().stateFolder]);
  const run = async (...args: string[]) => {
    const { exitCode, stdout, stderr } = await attempt(...args);
    if (exitCode !== 0) throw new Error(`${args.join(' ')}: ${stdout}${stderr}`);
    return stdout;
  };
  /**
   * Maps each instance of `service` to the release name that `status` shows for it, such as `slow`. The name is empty
   * if the instance runs the shop's standard program.
   */
  const releases = async (service: string) =>
    Object.fromEntries(
      (await shop().status()).processes
        .filter(({ name }) => name.startsWith(service))
        .map(({ name, version }) => [name, version?.replace(/^[^+]*\+?/, '')]),
    );
  /** Places orders one after the other, and returns the responses. */
  const order = async (customer: Customer, count: number, protocol?: string) => {
    const [{ sku, priceMinor }] = await plentifulProducts(customer);
    const answers = [];
    for (let placed = 0; placed < count; placed++)
      answers.push(await customer.postOrder({ items: [{ sku, quantity: 1 }], protocol }));
    return { answers, priceMinor };
  };
  return { attempt, run, releases, order };
}

describe.each([
  { title: 'stage 10', stage: 10, options: {} },
  {
    title: 'stage 10 over the RPC, with separate clusters',
    stage: 10,
    options: { transport: 'rpc' as const, settings: [...patient, small, 'postgres.layout=separate'] },
  },
  { title: 'stage 9', stage: 9, options: { settings: [small] } },
])('a canary at $title', ({ stage, options }) => {
  const shop = useShop(stage, options);
  const { attempt, run, releases, order } = commandsOf(shop);
  const stable = { 'account-1': '', 'account-2': '' };

  it('gets its share from nginx, and none after the rollback', async () => {
    const customer = await Customer.open(shop().url);
    // `least-conn` is the hard case: if the canary were just a weighted server in the same nginx upstream as the stable
    // instances, this strategy would send an idle canary more than its share of the requests.
    if (stage === 10) await run('balance', 'set', 'least-conn', '--grpc', 'ewma');
    await run('release', 'start', ...shipped('failing'), '--set', 'services.order.canary.percent=30');
    const { answers } = await order(customer, 200);
    const failed = answers.filter(({ status }) => status === 500).length;
    // nginx sends each request to the canary with a probability of 30 %, so about 60 of the 200 orders fail. Both
    // bounds are more than five standard deviations away from 60.
    expect(failed).toBeGreaterThan(25);
    expect(failed).toBeLessThan(95);
    await run('release', 'rollback');
    expect((await order(customer, 40)).answers.filter(({ status }) => status >= 500)).toEqual([]);
    expect((await shop().verify()).ok).toBe(true);
  });

  it('is promoted, killed and rolled back under orders without a lost order', async () => {
    const protocols = stage === 10 ? atomicProtocols : [undefined];
    const customer = await TestCustomer.open(shop().url, {
      balances: richAccounts(4),
      protocols,
      adminToken: shop().adminToken,
      whilePending: 'resend',
    });
    const work = async () => {
      await run('release', 'start', ...shipped('slow'));
      expect(await releases('account')).toEqual({ ...stable, 'account-canary-1': 'slow' });
      await run('process', 'kill', 'account-canary-1', '--for', '2s');
      await customer.untilConfirmed(3);
      await run('release', 'promote');
      expect(await releases('account')).toEqual({ 'account-1': 'slow', 'account-2': 'slow' });
      await run('release', 'rollback', 'account');
      expect(await releases('account')).toEqual(stable);
    };
    await customer.during(work, { pauseMs: 100 });
    await customer.requireCorrectBooks();
    expect((await shop().verify()).ok).toBe(true);
  });

  it('starts with a new program after its removal by replicas=0', async () => {
    expect(await run('release', 'start', ...shipped('wrong'))).not.toContain('No effect');
    await run('release', 'start', '--set', 'services.account.canary.replicas=0');
    await run('release', 'start', '--set', 'services.account.canary.program=examples/releases/slow');
    expect(await releases('account')).toEqual({ ...stable, 'account-canary-1': 'slow' });
    await run('release', 'rollback');
  });

  it('fails `run watch` without any option if it is the shipped slow release', async () => {
    const state = ['--state', shop().stateFolder];
    const start = [process.execPath, cliPath, 'release', 'start', ...shipped('slow'), ...state];
    const { exitCode, stdout } = await tristate(['run', 'watch', ...state, '--', ...start]);
    await run('release', 'rollback');
    expect([exitCode, stdout]).toEqual([1, expect.stringMatching(/slow.* needs \d+ ms/)]);
  });

  it.each(['canary.program', 'program'])('is removed again if its %s crashes at the start', async (key) => {
    const program = join(shop().stateFolder, 'crash.js');
    writeFileSync(program, 'throw new Error("my own bug");');
    const { exitCode, stderr } = await attempt(
      'release',
      'start',
      '--set',
      `services.account.${key}=${program}`,
    );
    expect([exitCode, stderr]).toEqual([1, expect.stringMatching(/former version runs again[^]*my own bug/)]);
    expect(await releases('account')).toEqual(stable);
  });

  it('loses its share of the debits as the wrong release, and `verify` names these orders', async () => {
    // Only an operator may choose 3PC.
    const customer = await Customer.ofOperator(shop());
    const opening = await customer.latestBalanceMinor();
    await run('release', 'start', ...shipped('wrong'));
    const { answers, priceMinor } = await order(customer, 100);
    expect(answers.filter(({ status }) => status >= 300)).toEqual([]);
    await run('release', 'start', '--set', 'services.account.canary.percent=100');
    const preparing = stage === 10 ? ['2pc', '3pc'] : [];
    for (const protocol of preparing)
      expect((await order(customer, 1, protocol)).answers).toMatchObject([{ status: 201 }]);
    await run('release', 'rollback');

    const damaged = violatingGids(await shop().verify('--wait', '2')).length;
    // The canary gets 10 % of the debits, so about 10 of the 100 orders are damaged. Each process that calls the
    // account service may miss that share by one request, and retries after slow responses count as requests too.
    expect(damaged - preparing.length).toBeGreaterThanOrEqual(7);
    expect(damaged - preparing.length).toBeLessThanOrEqual(14);
    const placed = answers.length + preparing.length;
    expect(await customer.latestBalanceMinor()).toBe(opening - (placed - damaged) * priceMinor);
    // A repair needs the coordinator, which stage 9 does not have. So at stage 9 the damaged orders stay unpaid.
    await attempt('transaction', 'repair', '--all');
    const unpaid = stage === 10 ? 0 : damaged;
    expect(await customer.latestBalanceMinor()).toBe(opening - (placed - unpaid) * priceMinor);
    expect((await shop().verify('--wait', '2')).ok).toBe(stage === 10);
  });
});
