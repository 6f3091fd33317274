import { expect, test } from '@jest/globals';
import { invariantNames } from '#contract/invariant-names.js';
import { drawDiagram } from '#protocols/trace/diagram/diagram.js';
import { Story } from '#protocols/trace/story-for-test.js';
import { tellCause, tellFaults, tellStaleRead } from './case-cause.js';
import { findLoss, tellDamage, tellLoss } from './damage-cause.js';
import { tellStep } from './story.js';
import { selectTouching } from './touching-steps.js';

const point = 'account.pre-commit.after-receive';
const mark = (verb, label, targets = [], fromMs = 0, toMs = 9_000) => ({
  verb,
  label,
  targets,
  fromMs,
  toMs,
  acted: true,
});
const marks = [
  mark('kill', 'kill redis', ['redis']),
  mark('slow', 'slow inventory-2 by 50ms', ['inventory-2']),
  mark('pause', 'pause account-1', ['account-1']),
  mark('pause', 'pause postgres-1', ['postgres-1'], 0, 1_000),
  mark('fault', `fault ${point}=drop-request`),
  mark('kill', 'kill postgres-1', ['postgres-1']),
];
const instances = ['inventory-2', 'account-1', 'account-2'];
const prepared = () => new Story().call('coordinator-1', 'account-2', 'can-commit', 1, 'prepared');
const passageOf = ({ events }, more = {}) => ({
  fromMs: 6_000,
  toMs: 6_100,
  events,
  servers: [],
  isOrder: true,
  hasSuffered: true,
  ...more,
});
const touching = (all, passage) => selectTouching(all, passage, instances).map(({ label }) => label);
const promotion = (atMs, cluster = '') => ({
  atMs,
  cluster,
  primary: 'postgres-2',
  synchronous: 'none',
  isLossy: true,
});

test('a failpoint in the trace is the cause, and the other faults are left out', () => {
  const passage = passageOf(
    prepared()
      .addEvent('account-2', { kind: 'fault', point, action: 'drop-request' })
      .addEvent('account-2', { kind: 'decided-alone', branch: 1, decision: 'aborted' })
      .addEvent('coordinator-1', { kind: 'diverged', branches: [1], detail: 'can-commit to branch 0' }),
  );
  expect(touching(marks, passage)).toEqual([marks[4].label]);
  expect(tellCause(tellFaults({ marks: [marks[4]], passage })).en).toBe(
    "Cause: account never got pre-commit; account heard nothing more, and aborted by itself; so the outcome in account differs from the coordinator's decision.",
  );
  expect(drawDiagram(passage.events)).toContain('diverged: another outcome in account');
  expect(drawDiagram(passage.events, { language: 'zh' })).not.toMatch(/[a-z]{2,} [a-z]{2,}/);
});

test('a fault that had ended, or that hit another instance, has not touched an order', () => {
  expect(touching(marks, passageOf(prepared()))).toEqual(['kill postgres-1']);
  expect(touching(marks, passageOf(prepared(), { hasSuffered: false }))).toEqual([]);
  expect(tellCause([]).en).toMatch(/^The cause is unknown/);
});

test('a kill has touched a request that ended before the kill was confirmed, but not before it was requested', () => {
  const kill = mark('kill', 'kill account-2', ['account-2'], 6_150, 6_150);
  expect(touching([{ ...kill, requestedAtMs: 6_050 }], passageOf(prepared()))).toEqual([kill.label]);
  expect(touching([{ ...kill, requestedAtMs: 6_120 }], passageOf(prepared()))).toEqual([]);
});

test('a release touches the orders of its instances until the next release, and not until its rollout ends', () => {
  const wrong = mark('release', 'release wrong', ['account-2'], 0, 5_030);
  expect(touching([wrong], passageOf(prepared()))).toEqual(['release wrong']);
  expect(touching([{ ...wrong, targets: ['account-1'] }], passageOf(prepared()))).toEqual([]);
  expect(
    touching([wrong, mark('release', 'release stable', [], 5_100, 5_200)], passageOf(prepared())),
  ).toEqual([]);
  expect(tellStep(wrong).text.en).toBe('release wrong, rolled out at 5.03 s');
});

test('a damaged order names the instance whose books disagree, or the failover that has lost its work', () => {
  const story = new Story().did('inventory-1', 0, 'applied').did('account-canary-1', 1, 'applied');
  const facts = { passage: passageOf(story), marks: [], withVersion: (name) => `${name} (v2)` };
  const tell = (status, promotions = []) =>
    tellCause(tellDamage(facts, { status }, [{ name: invariantNames.debits }], promotions)).en;
  expect(tell('CONFIRMED', [promotion(7_000, 'inventory')])).toBe(
    'Cause: account-canary-1 (v2) reported its part as done, but its records disagree with the order.',
  );
  expect(tell('CONFIRMED', [promotion(7_000, 'account')])).toMatch(
    /did its part; the failover at 7.00 s made postgres-2/,
  );
  expect(tell('REJECTED')).toMatch(/^Cause: account-canary-1 \(v2\) did its part of the rejected order/);
});

test('a lost order names the failover after it, or else the failover that its primary had missed', () => {
  const tell = (...times) =>
    tellLoss(
      findLoss(
        times.map((atMs) => promotion(atMs)),
        5_000,
        'order',
      ),
      5_000,
    ).en;
  expect(tell(1_000, 6_000, 9_000)).toMatch(/at 6.00 s .* had not received the commit/);
  expect(tell(1_000)).toMatch(/at 1.00 s .* the former primary still took the commit/);
  expect(findLoss([{ ...promotion(6_000), isLossy: false }], 5_000, 'order')).toBeUndefined();
});

test.each([
  [{ 'x-read-from': 'postgres-2', 'x-replica-lag-ms': '300' }, 'from the replica postgres-2 (300 ms behind)'],
  [{ 'x-read-from': 'cache', 'x-cache-age-ms': '40' }, 'from the cache, whose entry was 40 ms old'],
  [{}, 'The cause is unknown'],
])('a stale read with %j names its source', (headers, cause) => {
  expect(tellCause(tellStaleRead({ answer: { headers: new Headers(headers) } })).en).toContain(cause);
});
