import { resolve } from 'node:path';
import { describe, expect, test } from '@jest/globals';

import { memberNames, planShop, poolConnections, portsNeeded, publicPorts } from './plan.js';
import { readValues } from './topology.js';

const planStage = (stage: number) => {
  const values = readValues(resolve('charts/tristate'), stage);
  const others = Array.from({ length: portsNeeded(values) }, (_, index) => 20_000 + index);
  return planShop(values, { frontDoor: 8080, others });
};

describe('planShop', () => {
  test('gives the only process of stage 1 the public port', () => {
    const { services, databases, members, redisPort } = planStage(1);
    expect(services.map(({ name, httpPort, callPort }) => [name, httpPort, callPort])).toEqual([
      ['monolith', 8080, undefined],
    ]);
    expect(databases).toEqual(['shop']);
    expect(members).toEqual([]);
    expect(redisPort).toBeUndefined();
  });

  test('gives the instances of stage 3 consecutive ports, starting with the requested one', () => {
    const { services } = planStage(3);
    expect(services.map(({ name, httpPort }) => [name, httpPort])).toEqual([
      ['monolith-1', 8080],
      ['monolith-2', 8081],
      ['monolith-3', 8082],
    ]);
    expect(publicPorts(readValues(resolve('charts/tristate'), 4), 8080)).toEqual([8080]);
  });

  test('accepts only the monolith without a front door', () => {
    const values = {
      ...readValues(resolve('charts/tristate'), 10),
      frontDoor: { enabled: false, workers: 1, upstreamKeepAlive: 1 },
    };
    const others = Array.from({ length: portsNeeded(values) }, (_, index) => 20_000 + index);
    expect(() => planShop(values, { frontDoor: 8080, others })).toThrow('not account-1');
  });

  test('numbers the instances of stage 4, which share a database', () => {
    const { services, databases } = planStage(4);
    expect(services.map(({ name }) => name)).toEqual(['monolith-1', 'monolith-2', 'monolith-3']);
    expect(databases).toEqual(['shop']);
  });

  test('gives the services of stage 9 no gRPC ports', () => {
    const { services, databases } = planStage(9);
    expect(services.map(({ name, callPort }) => [name, callPort])).toEqual(
      [
        'account-1',
        'account-2',
        'inventory-1',
        'inventory-2',
        'order-1',
        'order-2',
        'database-failover',
        'search',
      ].map((name) => [name, undefined]),
    );
    expect(databases).toEqual(['shop_account', 'shop_inventory', 'shop_order_1', 'shop_order_2']);
  });

  test('gives the instances of stage 8 a database for each context, and two shards for orders', () => {
    const plan = planStage(8);
    const copies = plan.services.filter(({ service }) => service === 'monolith');
    expect(copies.map(({ database, contexts }) => [database, contexts])).toEqual(
      Array(3).fill([
        undefined,
        {
          account: ['shop_account'],
          inventory: ['shop_inventory'],
          orders: ['shop_order_1', 'shop_order_2'],
        },
      ]),
    );
    expect(plan.databases).toEqual(['shop_account', 'shop_inventory', 'shop_order_1', 'shop_order_2']);
    expect(poolConnections(plan)).toBe(3 * 4 * 6 + 4 + 2);
  });

  test('gives the order service several shards, if there is no coordinator', () => {
    const values = readValues(resolve('charts/tristate'), 10);
    const { services, postgres } = values;
    const sharded = {
      ...values,
      services: { ...services, coordinator: { ...services.coordinator, replicas: 0 } },
      postgres: { ...postgres, orderShards: 3 },
    };
    const others = Array.from({ length: portsNeeded(sharded) }, (_, index) => 20_000 + index);
    const plan = planShop(sharded, { frontDoor: 8080, others });
    const contexts = new Map(plan.services.map((planned) => [planned.service, planned.contexts]));
    expect(contexts.get('order')).toEqual({ orders: ['orders_1', 'orders_2', 'orders_3'] });
    expect(contexts.get('account')).toBeUndefined();
    expect([...plan.databases].sort()).toEqual(['account', 'inventory', 'orders_1', 'orders_2', 'orders_3']);
  });

  test('gives every process of stage 10 its own ports', () => {
    const plan = planStage(10);
    const ports = [
      ...plan.members.map(({ port }) => port),
      plan.redisPort,
      ...plan.services.flatMap(({ httpPort, callPort }) => [httpPort, callPort]),
    ];
    expect(new Set(ports).size).toBe(3 + 1 + 2 * 12);
    expect(plan.postgresPort).toBe(plan.members[0]?.port);
    expect(ports).not.toContain(8080);
    expect([...plan.databases].sort()).toEqual(['account', 'coordinator', 'inventory', 'orders']);
    expect(poolConnections(plan)).toBe(8 * 8 + 4 + 2 * 2);
  });
});

describe('memberNames', () => {
  test.each<[number, string | undefined, string[]]>([
    [0, 'postgres-2', []],
    [2, undefined, ['postgres-1', 'postgres-2', 'postgres-3']],
    [1, 'postgres-2', ['postgres-1', 'postgres-2']],
    [1, 'postgres-3', ['postgres-1', 'postgres-3']],
  ])('are the members for %i replicas with the primary %s', (replicas, primary, names) => {
    expect(memberNames(replicas, primary)).toEqual(names);
  });
});
