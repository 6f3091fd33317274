import { expect, test } from '@jest/globals';
import { replacePressures } from './replace-pressures.js';

const evolutionOf = (version, ids) => ({
  version,
  stages: ids.includes('instance-dies') ? [{ version }] : [],
  matrix: ids.map((id) => ({ id, version })),
  runs: ids.map((experiment) => ({ experiment, version })),
});
const recorded = evolutionOf('old', ['instance-dies', 'searches', 'orders-down']);

test('replaces the measured pressures, and keeps the others with their origin', () => {
  const { version, stages, matrix, runs } = replacePressures(
    recorded,
    evolutionOf('new', ['searches', 'rush']),
  );
  expect([version, stages]).toEqual(['old', recorded.stages]);
  const expected = ['instance-dies old', 'searches new', 'rush new', 'orders-down old'];
  expect(matrix.map((row) => `${row.id} ${row.version}`)).toEqual(expected);
  expect(runs.map((run) => `${run.experiment} ${run.version}`).toSorted()).toEqual(expected.toSorted());
});

test('replaces the table of the stages, and its origin, together with instance-dies', () => {
  const measured = evolutionOf('new', ['instance-dies']);
  expect(replacePressures(recorded, measured)).toMatchObject({ version: 'new', stages: measured.stages });
});
