import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { currentProcess, formerNameNotice, formerNames } from '#contract/former-names.js';
import { chartFolder } from '#launcher/repository.js';
import { chooseValues } from '#launcher/plan/topology.js';
import { valuesWithOwnUnit } from '#launcher/plan/values/former-values.js';
import { valueAt } from '#launcher/plan/values/mapping.js';
import { readProcessConfig } from '#service-kit/config/process-config.js';
import { Metrics } from '#service-kit/metrics/metrics.js';
import { tristate } from '../e2e/shop.js';
import { expectGenerated } from '../../support/run/expect-generated.js';
import { newTempFolder } from '../../support/run/temp-folder.js';

describe('the table of former names', () => {
  it('is in the chart', () => {
    const defaults = chooseValues(chartFolder, {}).values;
    const values = Object.entries(formerNames.value).map(([former, current]) => ({
      parent: former.split('.')[0],
      former: former.split('.')[1],
      current: current.split('.')[1],
      default: current.startsWith('services.') ? undefined : valueAt(defaults, current),
      hasOwnUnit: valuesWithOwnUnit.includes(former),
      notice: formerNameNotice(former, current),
    }));
    const secrets = Object.fromEntries(
      Object.entries(formerNames.secret).map(([former, current]) => [current, former]),
    );
    expectGenerated(
      join(chartFolder, 'files/former-names.json'),
      `${JSON.stringify({ values, secrets }, null, 2)}\n`,
    );
  });

  it('is in the documentation', () => {
    const file = 'docs/reference/former-names.md';
    const rows = Object.entries(formerNames).flatMap(([kind, names]) =>
      Object.entries(names).map(([former, current]) => `| ${kind} | \`${former}\` | \`${current}\` |\n`),
    );
    const head = '| kind | former name | current name |\n|---|---|---|\n';
    const [before = '', after = ''] = readFileSync(file, 'utf8').split(head);
    expectGenerated(file, before + head + rows.join('') + after.replace(/^(\|.*\n)*/, ''));
  });
});

describe('a former name', () => {
  const secrets = newTempFolder();

  it('of a variable, a service or a key of a Secret configures a process', () => {
    for (const name of ['token-key', 'admin-token', 'supervisor.service-key', 'supervisor.password'])
      writeFileSync(join(secrets, name), name.repeat(8));
    writeFileSync(join(secrets, 'callers.json'), JSON.stringify({ registry: 'a'.repeat(64) }));
    const config = readProcessConfig('database-failover', {
      TRISTATE_SERVICE: 'supervisor',
      TRISTATE_NAME: 'supervisor',
      TRISTATE_STAGE: '10',
      TRISTATE_HTTP_ADDRESS: '127.0.0.1:8080',
      TRISTATE_GRPC_ADDRESS: '127.0.0.1:9090',
      TRISTATE_PEERS: 'order=order:9090;registry=registry:9090',
      TRISTATE_ORDER_MAX_UNDER_WAY: '11',
      TRISTATE_OVERLOAD_ORDERS_UNDER_WAY: '12',
      TRISTATE_OVERLOAD_READS_UNDER_WAY: '13',
      TRISTATE_SECRETS_DIR: secrets,
      TRISTATE_DATABASE_URL: 'postgres://failover@127.0.0.1/cluster',
      TRISTATE_DATABASE_PASSWORD_FILE: join(secrets, 'password'),
    });
    expect(config).toMatchObject({
      grpc: { port: 9090 },
      transactions: { maxOpen: 11 },
      overload: { ordersInFlight: 12, readsInFlight: 13 },
      secrets: {
        serviceKey: 'supervisor.service-key'.repeat(8),
        callers: { 'control-plane': 'a'.repeat(64) },
      },
    });
    expect(config.peers.get('control-plane')).toEqual(['registry:9090']);
    expect(config.database?.connectionString).toContain('supervisor.password');
  });

  it('of a metric has the samples of the current one', async () => {
    const metrics = new Metrics({ service: 'order', process: 'order-1' });
    metrics.requestsInFlight.set({ kind: 'orders' }, 7);
    metrics.eventLoopLag.observe(0.25);
    const text = await metrics.registry.metrics();
    expect(text).toMatch(/^requests_under_way\{kind="orders".*\} 7$/m);
    expect(text).toMatch(/^requests_in_flight\{kind="orders".*\} 7$/m);
    expect(Number(/^nodejs_eventloop_lag_p99_seconds\S* (.*)$/m.exec(text)?.[1])).toBeCloseTo(0.25);
  });

  it('of an option works, with a notice', async () => {
    const { stdout, stderr } = await tristate(['up', '--wires', '--dry-run', '--json']);
    expect(JSON.parse(stdout)).toMatchObject({ values: { postgres: { networkFaults: true } } });
    expect(stderr).toContain('Use --network-faults instead');
  });

  it('of a process leads to a running one', () => {
    const known = ['control-plane', 'database-failover-1', 'database-failover-2', 'order-1'];
    expect(['registry', 'supervisor', 'order'].map((name) => currentProcess(name, known))).toEqual([
      'control-plane',
      'database-failover-1',
      'order',
    ]);
  });
});
