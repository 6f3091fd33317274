import { expect, it } from '@jest/globals';
import { Problem } from '#contract/errors/problem.js';
import { systemClock } from '../runtime/clock.js';
import { BranchErrors } from './branch-errors.js';
import { BranchBusy } from './branch-handler.js';

const about = { gid: 'g', action: 'wrap', phase: 'apply' };
const ofPostgres = (code: string): Error => Object.assign(new Error('failed'), { severity: 'ERROR', code });

it('blames no handler for an outage or for contention', () => {
  const errors = new BranchErrors(systemClock);
  for (const error of [
    new Problem('no-primary'),
    new BranchBusy(),
    ...['55P03', '40P01', '57014'].map(ofPostgres),
  ])
    errors.add('message', about, error);
  expect(errors.list()).toEqual([]);
});

it('lists an old error only for its transaction, and keeps a limited number', () => {
  let nowMs = 0;
  const errors = new BranchErrors({ ...systemClock, nowMs: () => nowMs });
  errors.add('message', about, new TypeError('no paper'));
  errors.add('message', about, new TypeError('no ribbon'));
  nowMs = 60_000;
  expect(errors.list()).toEqual([]);
  expect(errors.list('g')).toEqual([{ ...about, error: 'TypeError: no ribbon', attempts: 2, ageMs: 60_000 }]);
  for (let index = 0; index < 1_000; index += 1) errors.add(`${index}`, { ...about, gid: 'other' }, 'text');
  expect(errors.list()).toHaveLength(256);
});
