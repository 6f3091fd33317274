import { expect, test } from '@jest/globals';

import { capLab, type CapAct } from './lab.js';
import { capReport } from './report.js';
import { renderEvent } from '../shared/report/render-event.js';

const cp: CapAct = {
  synchronous: 'flush',
  seconds: 5,
  accepted: 2,
  refused: { 'no-synchronous-replica': 480 },
  unknown: { 'write-unconfirmed': 4 },
  firstRefusalMs: 730,
  lost: 0,
  lostBefore: 0,
  from: 'postgres-1',
  to: 'postgres-2',
};
const ap: CapAct = {
  ...cp,
  synchronous: 'none',
  accepted: 512,
  refused: {},
  unknown: {},
  firstRefusalMs: null,
  lost: 509,
  from: 'postgres-2',
  to: 'postgres-3',
};

const judge = (...acts: CapAct[]): (string | undefined)[] =>
  capLab.judge({ acts }).map((verdict) => renderEvent(capReport, verdict));

test('both modes stand side by side', () => {
  expect(capReport.result({ acts: [cp, ap] }).split('\n')).toEqual([
    '                          CP (synchronous flush)      AP (synchronous none)',
    'accepted while cut off    2                           512',
    'rejected                  480 no-synchronous-replica  0',
    'first rejection after     730 ms                      -',
    'outcome unknown           4 write-unconfirmed         0',
    'failover                  postgres-1 → postgres-2     postgres-2 → postgres-3',
    'lost of the accepted      0                           509',
    'lost from before the cut  0                           0',
  ]);
});

test('a loss violates the guarantee of CP, and none of AP', () => {
  expect(judge(cp, ap)).toEqual([
    '✓ CP stays consistent: 480 orders were rejected, and no confirmed order was lost. The primary had no replica for 5 s.',
    '✓ AP stays available: 512 orders were confirmed, and 509 of them were lost. The primary had no replica for 5 s.',
  ]);
  expect(judge({ ...cp, lostBefore: 1 })).toEqual(['✗ CP is not consistent: 1 acknowledged order was lost.']);
});
