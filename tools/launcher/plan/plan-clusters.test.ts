import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, test } from '@jest/globals';

import { refuseOtherLayout } from '../servers/existing-data.js';
import { planShop, portsNeeded } from './plan.js';
import { serviceDatabaseEnvironment } from '../postgres/database-environment.js';
import { chartFolder } from '../repository.js';
import { openStateFolder } from '../state/state-folder.js';
import { chooseValues } from './topology.js';
import { planMachines } from './values/plan-machines.js';
import { readSchema } from './values/schema.js';
import { newTempFolder } from '../../../tests/support/run/temp-folder.js';

const schema = readSchema(chartFolder);
const separate = { postgres: { layout: 'separate' } };
const choose = (stage: number, values = {}) =>
  chooseValues(chartFolder, { stage, own: { values, sources: [], notices: [] } }, schema);

function planOf(stage: number, own = separate, primaryOf?) {
  const { values } = choose(stage, own);
  const others = Array.from({ length: portsNeeded(values) }, (_, index) => 20_000 + index);
  return { values, ...planShop(values, { frontDoor: 8080, others }, primaryOf) };
}

let folder: string;
beforeEach(() => {
  folder = newTempFolder();
});

describe('the layout separate', () => {
  test.each([
    [7, ['']],
    [8, ['shop-account', 'shop-inventory', 'shop-order-1', 'shop-order-2']],
    [9, ['shop-account', 'shop-inventory', 'shop-order-1', 'shop-order-2']],
    [10, ['account', 'coordinator', 'inventory', 'orders']],
  ])('gives each database of stage %d a cluster with three servers', (stage, names) => {
    const { clusters, members } = planOf(stage);
    expect(clusters.map(({ name }) => name).sort()).toEqual(names);
    expect(new Set(members.map(({ port }) => port)).size).toBe(3 * names.length);
  });

  test('keeps the former primary of each cluster when there are fewer replicas', () => {
    const primaryOf = (cluster: string) => (cluster === 'account' ? 'account-postgres-3' : undefined);
    const { members } = planOf(10, { postgres: { layout: 'separate', replicas: 1 } }, primaryOf);
    expect(members.map(({ name }) => name).filter((name) => /^(account|orders)/.test(name))).toEqual([
      ...['account-postgres-1', 'account-postgres-3'],
      ...['orders-postgres-1', 'orders-postgres-2'],
    ]);
  });

  test('tells a service its own cluster, and the database failover all of them', () => {
    const plan = planOf(10);
    const context = { ...plan, state: openStateFolder(folder) };
    const environmentOf = (name: string) =>
      serviceDatabaseEnvironment(
        plan.services.find((one) => one.name === name),
        context,
      );
    expect(environmentOf('search')).toMatchObject({
      TRISTATE_DATABASE_CLUSTER: 'inventory',
      TRISTATE_DATABASE_MEMBERS: expect.stringMatching(/^(inventory-postgres-\d=[\d.:]+,?){3}$/),
    });
    expect(environmentOf('database-failover-1').TRISTATE_DATABASE_MEMBERS.split(',')).toHaveLength(12);
  });

  test('sizes a server by its own override, that of its cluster, or that of all servers', () => {
    const overrides = {
      postgres: 0.2,
      'account-postgres': 0.5,
      'account-postgres-2': 0.1,
      'shop-account-postgres': 1,
    };
    const { values, notices } = choose(10, { ...separate, machines: { overrides } });
    const names = ['account-postgres-1', 'account-postgres-2', 'orders-postgres-1'];
    const machines = planMachines(
      values,
      names.map((name) => ({ name, kind: 'postgres' })),
    );
    expect(machines.map(({ cores }) => cores)).toEqual([0.5, 0.1, 0.2]);
    expect(notices.join('\n').match(/overrides\.[\w-]+/g)).toEqual(['overrides.shop-account-postgres']);
  });
});

describe('existing data', () => {
  const databases = ['account', 'inventory', 'orders', 'coordinator'];
  const start = (stage: number, own: object, folders: readonly string[], existing = databases) => {
    for (const name of folders) mkdirSync(join(folder, name), { recursive: true });
    return () => refuseOtherLayout(choose(stage, own).values, folder, existing);
  };

  test.each([['postgres-2'], ['postgres']])(
    'of the shared cluster in %s is refused under separate',
    (name) => {
      expect(start(10, separate, [name])).toThrow('Use --set postgres.layout=shared');
    },
  );

  test('of separate clusters is refused under shared', () => {
    expect(start(10, {}, ['account-postgres-2'])).toThrow(
      /\(account\) .* Use --set postgres.layout=separate/,
    );
  });

  test('of an earlier stage in the shared cluster does not concern the separate ones', () => {
    const folders = ['postgres-1', ...databases.map((name) => `${name}-postgres-1`)];
    expect(start(10, separate, folders, ['shop', ...databases])).not.toThrow();
    expect(start(8, separate, folders, ['shop', ...databases])).not.toThrow();
    expect(start(7, {}, folders, ['shop', ...databases])).not.toThrow();
  });
});
