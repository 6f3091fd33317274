import { describe, expect, it } from '@jest/globals';
import { planRollout } from '#deploy/rollout-plan.js';
import { objectsOf, render } from './render.js';

const programs = [
  'account',
  'inventory',
  'coordinator',
  'order',
  'search',
  'store',
  'database-failover',
  'control-plane',
  'front-door',
  'console',
];
const imageOf = (tag, changed = {}) =>
  `image=${JSON.stringify({ tag, programTagsFor: tag, programTags: { ...Object.fromEntries(programs.map((name) => [name, 'old'])), ...changed } })}`;
const [installed, edited] = [imageOf('one'), imageOf('two', { account: 'new' })];
const workloadsOf = (manifest, down = '') =>
  objectsOf(manifest)
    .filter(({ spec }) => spec?.template)
    .map((workload) => ({
      ...workload,
      status: { readyReplicas: workload.metadata.name === `tristate-${down}` ? 0 : 1 },
    }));

function plan(sets, { file, live = installed, down = '' } = {}) {
  const workloads = workloadsOf(render(file, live), down);
  const { steps, wholeBecause } = planRollout(render(file, installed), render(file, ...sets), workloads);
  return wholeBecause ?? steps.map(({ component }) => component);
}

describe('the rollout of `npm run deploy`', () => {
  it.each([
    ['no change', [installed], {}, []],
    ['an edit of account', [edited], {}, ['account']],
    [
      'the same edit in the layout separate',
      [edited],
      { file: 'ci/separate-clusters-values.yaml' },
      ['account'],
    ],
    ['the same edit at stage 9', [edited], { file: 'stages/09-application-split.yaml' }, ['account']],
    [
      'the same edit at stage 8',
      [imageOf('two', { monolith: 'new' })],
      { file: 'stages/08-database-split.yaml' },
      ['monolith'],
    ],
    ['a new image.tag beside reused tags of programs', [installed, 'image.tag="mine"'], {}, programs],
    ['a new value', [installed, 'orders.protocol="tcc"'], {}, programs.slice(0, 5)],
    ['an interrupted rollout whose edit is undone', [installed], { live: edited }, ['account']],
    [
      'a workload that is down',
      [imageOf('two', { account: 'new', order: 'new' })],
      { down: 'order' },
      ['order', 'account'],
    ],
    ['a shop without its database', [edited], { down: 'postgres' }, 'postgres has no ready pod'],
    [
      'a new canary',
      [installed, 'services.order.canary={"image":"a:b"}'],
      {},
      'it adds the Service tristate-order-canary',
    ],
    ['another transport', [installed, 'transport="rpc"'], {}, expect.stringMatching(/^it changes the /)],
  ])('for %s', (_, sets, options, expected) => {
    expect(plan(sets, options)).toEqual(expected);
  });
});

describe('a pod of account', () => {
  const podOf = (file, ...sets) =>
    workloadsOf(render(file, ...sets)).find(({ metadata }) => metadata.name === 'tristate-account').spec
      .template.spec;

  it.each([
    [[edited], 'tristate:new'],
    [[edited, 'image.tag="mine"'], 'tristate:mine'],
    [[edited, 'services.account.image="promoted:1"'], 'promoted:1'],
  ])('reports the image that it runs (case %#)', (sets, image) => {
    expect(podOf(undefined, ...sets).containers[0]).toMatchObject({
      image,
      env: expect.arrayContaining([{ name: 'TRISTATE_RELEASE', value: image }]),
    });
  });

  it.each([
    [undefined, [], [210, undefined]],
    [undefined, ['pods.preStopSeconds=15'], [210, 15]],
    [undefined, ['pods.maxTurnWaitSeconds=0'], [30, 5]],
    ['stages/09-application-split.yaml', [], [30, 5]],
  ])('with %s and %j has the grace period and the pause %j', (file, sets, seconds) => {
    const { terminationGracePeriodSeconds, containers } = podOf(file, ...sets);
    expect([terminationGracePeriodSeconds, containers[0].lifecycle?.preStop.sleep.seconds]).toEqual(seconds);
  });
});
