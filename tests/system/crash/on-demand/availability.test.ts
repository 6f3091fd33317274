import { beforeAll, describe, expect, it } from '@jest/globals';
import { seededRandom } from '#protocols/seeded-random.js';
import { CustomersTruth } from '../../e2e/customers-truth.js';
import { useShop } from '../../e2e/shop.js';

const seed = 1;
const pairCount = 5;

const both = (service) => [`${service}-1`, `${service}-2`];
const database = [['postgres-1'], ['postgres-2', 'postgres-3'], ['postgres-1', 'postgres-2', 'postgres-3']];
const applications = ['order', 'inventory', 'account'].map(both);
const controlling = [both('coordinator'), both('database-failover'), both('store'), ['control-plane']];

/** Each fault takes one part of the picture away, or one instance of it. */
const stages = [
  [1, [['monolith'], ['postgres']]],
  [9, [['order-1'], ...applications, ['database-failover'], ['postgres-2', 'postgres-3']]],
  [10, [['nginx'], ['redis'], ['search'], ['order-1'], ...applications, ...controlling, ...database]],
];

function choosePairs(faults) {
  const random = seededRandom(seed);
  const choose = () => faults[Math.floor(random() * faults.length)];
  return Array.from({ length: pairCount }, () => [...new Set([...choose(), ...choose()])]);
}

describe.each(stages)('the statement of `status` at stage %i', (stage, faults) => {
  const shop = useShop(stage);
  let truth;
  beforeAll(async () => {
    truth = new CustomersTruth(shop());
    await truth.register();
  });

  const cases = [...faults, ...(stage === 10 ? choosePairs(faults) : [])];
  it.each(cases.map((names) => [names.join(', '), names]))('is true without %s', async (_, names) => {
    await truth.keepDown(names);
    try {
      const { causes } = await truth.explained();
      expect(causes.flatMap(({ parts }) => parts).filter((name) => names.includes(name))).not.toEqual([]);
    } finally {
      await truth.heal();
    }
  });
});
