import { expect, it } from '@jest/globals';
import { chartFolder } from '../repository.js';
import { chooseValues } from '../plan/topology.js';
import { countServers, findShortage } from './segment-budget.js';

const stage = (number, layout = 'shared') =>
  chooseValues(chartFolder, {
    stage: number,
    own: { values: { postgres: { layout } }, sources: [], notices: [] },
  }).values;
const segments = (count, attachedProcesses) =>
  Array.from({ length: count }, (_, id) => ({ id, creatorPid: 1, attachedProcesses }));

it('counts the servers of a stage, and those of both stages during a step of evolve', () => {
  expect(countServers(stage(1))).toBe(1);
  expect(countServers(stage(10, 'separate'))).toBe(12);
  expect(countServers(stage(1), stage(10))).toBe(3);
  expect(countServers(stage(10), stage(10, 'separate'))).toBe(15);
});

it('finds no shortage if the last segment is used', () => {
  expect(findShortage({ limit: 32, others: segments(20, 1) }, 12)).toBeUndefined();
});

it.each([
  ['removing unused segments, if that is enough', segments(2, 0), 31, 'ipcrm -m 0 -m 1'],
  ['a look at the other programs', segments(21, 1), 12, 'ipcs -m -p'],
  [
    'a smaller shop, however many segments are unused',
    segments(90, 0),
    60,
    expect.stringContaining('shared'),
  ],
  ['a smaller shop, if the limit itself is too low', segments(2, 0), 60, expect.stringContaining('shared')],
])('advises %s', (_, others, servers, fix) => {
  expect(findShortage({ limit: 32, others }, servers).fix).toEqual(fix);
});
