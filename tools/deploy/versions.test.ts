import { describe, expect, it } from '@jest/globals';
import { mappingOf, mergeValues } from '#launcher/plan/values/mapping.js';
import { describeVersions, promote, replaceAll, startCanary, undoPromotion } from './versions.js';

const apply = (values, change) =>
  Object.entries(change).reduce((all, [path, value]) => mergeValues(all, mappingOf(path, value)), values);

describe('the versions of `npm run deploy`', () => {
  it.each([
    [
      { program: 'wrong', replicas: 0, percent: 0 },
      { replicas: 1, percent: 10 },
    ],
    [
      { program: 'wrong', replicas: 2, percent: 30 },
      { replicas: 2, percent: 30 },
    ],
    [null, { replicas: 1, percent: 10 }],
  ])('a canary after %j runs the new code with %j', (canary, size) => {
    const before = { services: { account: { canary } } };
    const after = apply(before, startCanary(before, 'account', 'tree-a'));
    expect(after.services.account.canary).toEqual({ image: 'tristate:tree-a', program: '', ...size });
  });

  it.each([
    ['account', {}],
    ['shipping', { program: 'examples/shipping' }],
  ])('each rollback of %s undoes one promotion', (name, original) => {
    const history = [{}, { services: { [name]: original } }];
    const upgrade = (change) => {
      history.push(apply(history.at(-1), change));
      return history.at(-1).services[name];
    };
    for (const tag of ['tree-a', 'tree-b']) {
      upgrade(startCanary(history.at(-1), name, tag));
      expect(upgrade(promote(history.at(-1), name))).toEqual({ ...original, image: `tristate:${tag}` });
    }
    expect(() => promote(history.at(-1), name)).toThrow('no canary to promote');
    expect(upgrade(undoPromotion(history, name))).toEqual({ ...original, image: 'tristate:tree-a' });
    expect(upgrade(undoPromotion(history, name))).toEqual(original);
    expect(() => undoPromotion(history, name)).toThrow('nothing to roll back');
  });

  it('a run for the whole shop ends earlier working trees, and names each version that stays', () => {
    const order = { image: 'mine:1', canary: { program: 'failing' } };
    const account = { image: 'tristate:tree-a', canary: { image: 'tristate:tree-b' } };
    const before = { image: { programTags: { removed: 'tree-a' } }, services: { account, order } };
    const after = apply(before, replaceAll(before, { tree: 'tree-c', programs: { order: 'tree-d' } }));
    expect(after).toEqual({
      image: {
        repository: 'tristate',
        tag: 'tree-c',
        programTagsFor: 'tree-c',
        programTags: { order: 'tree-d' },
      },
      services: { account: {}, order },
    });
    expect(describeVersions(before, after)).toEqual([
      "account runs the shop's image again.",
      'The canary of account is removed.',
      'order runs a version of its own: mine:1.',
      'The canary of order runs failing, and gets 10 % of its requests.',
    ]);
  });
});
