import { describe, expect, it } from '@jest/globals';
import { canaryOf } from '../plan/values/canaries.js';
import { mergeValues } from '../plan/values/mapping.js';
import { renewCanaries } from './renew-canaries.js';

const withCanary = (canary) => ({ services: { account: { canary } } });
const start = (before, given) =>
  canaryOf(
    mergeValues(withCanary(before), renewCanaries(withCanary(before), withCanary(given))).services.account,
  );

describe('`release start`', () => {
  const removed = { program: 'wrong', replicas: 0, percent: 0 };

  it.each([
    [{ program: 'slow' }, { program: 'slow', replicas: 1, percent: 10 }],
    [
      { image: 'next', replicas: 2 },
      { image: 'next', replicas: 2, percent: 10 },
    ],
    [{ replicas: 1 }, { program: 'wrong', replicas: 1, percent: 0 }],
  ])('with %j after replicas=0 starts %j', (given, started) => {
    expect(start(removed, given)).toEqual(started);
  });

  it('refuses to change the share of a removed canary', () => {
    expect(() => start(removed, { percent: 50 })).toThrow('account has no canary');
  });

  it('keeps the size and the share of a running canary', () => {
    const running = { program: 'wrong', replicas: 2, percent: 30 };
    expect(start(running, { program: 'slow' })).toEqual({ ...running, program: 'slow' });
  });
});
