import { expect, test } from '@jest/globals';
import { drawDiagram } from '#protocols/trace/diagram/diagram.js';
import { Story } from '#protocols/trace/story-for-test.js';
import { selectTouching, tellCause } from './case-cause.js';

const point = 'account.pre-commit.after-receive';
const mark = (verb, label, targets = []) => ({ verb, label, targets, fromMs: 0, toMs: 9, acted: true });
const marks = [
  mark('kill', 'kill redis', ['redis']),
  mark('slow', 'slow inventory-2 by 50ms', ['inventory-2']),
  mark('fault', `fault ${point}=drop-request`),
  mark('kill', 'kill postgres-1', ['postgres-1']),
];
const prepared = () => new Story().call('coordinator-1', 'account-2', 'can-commit', 1, 'prepared');

test('a failpoint in the trace is the cause, and the other faults are left out', () => {
  const { events } = prepared()
    .addEvent('account-2', { kind: 'fault', point, action: 'drop-request' })
    .addEvent('account-2', { kind: 'decided-alone', branch: 1, decision: 'aborted' })
    .addEvent('coordinator-1', { kind: 'diverged', branches: [1], detail: 'can-commit to branch 0' });
  expect(selectTouching(marks, events)).toEqual([marks[2]]);
  expect(tellCause([marks[2]], events).en).toBe(
    "Cause: account never got pre-commit; account heard nothing more, and aborted by itself; so the outcome in account differs from the coordinator's decision.",
  );
  expect(drawDiagram(events)).toContain('diverged: another outcome in account');
  expect(drawDiagram(events, { language: 'zh' })).not.toMatch(/[a-z]{2,} [a-z]{2,}/);
});

test('without a mishap in the trace, the faults that could reach the order are named', () => {
  const { events } = prepared();
  expect(tellCause(selectTouching(marks, events), events).en).toMatch(
    /reach the request: kill postgres-1\.$/,
  );
  expect(tellCause([], events).en).toMatch(/^The cause is unknown/);
});
