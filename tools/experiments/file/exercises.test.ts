import { appendFileSync, cpSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { newTempFolder } from '../../../tests/support/run/temp-folder.js';
import { neverActed, newReportForTest, newTrialForTest } from '../report-for-test.js';
import { digestOf, exercises, workshopFolder } from './exercises.js';
import { readExperiment } from './read-experiment.js';
import { Source } from './source.js';

const names = Object.keys(exercises);
const pathOf = (number) => join(workshopFolder, names[number - 1]);
const textOf = (number) => readFileSync(pathOf(number), 'utf8');
const readEdited = (number, from, to, name = pathOf(number)) => {
  const text = textOf(number).replace(from, to);
  expect(text).not.toBe(textOf(number));
  return readExperiment(new Source(name, text));
};

test('every file of the workshop is an exercise with an unchanged task', () => {
  expect(readdirSync(workshopFolder).filter((name) => name.endsWith('.yaml'))).toEqual(names);
  for (const path of names.flatMap((name) =>
    ['', 'solutions', 'wrong-cures'].map((folder) => join(workshopFolder, folder, name)),
  ))
    expect(readExperiment(new Source(path, readFileSync(path, 'utf8'))).isExercise).toBe(true);
});

test.each([
  [1, /^timeline:\n.*\n/m, '', /timeline belongs to the task/],
  [3, 'max: 33%', 'max: 100%', /:\d+:1: expect belongs to the task/],
  [4, 'rate: 20', 'rate: 2', /load belongs to the task/],
  [6, 'stage: 10', 'stage: 1', /shop belongs to the task/],
  [5, 'timeout: 1s', 'rate: 1', /load.rate is not part of your fix/],
  [1, '  yours:\n', '  yours:\n    timeline: [{ at: 0s, drain: monolith-2 }]\n', /timeline is not part/],
  [3, 'synchronous: none', 'Replicas: 0', /postgres.Replicas is not part/],
  [6, '    shop:\n', '    shop:\n      stage: 1\n', /shop.stage is not part/],
  [2, '  yours:', '  mine:', /exactly one variant/],
  [8, 'workshop/delivery', 'workshop/solutions/delivery-solved', /shop.example is not part/],
  [7, '{ example: workshop/bonus }', '{}', /shop.example is not part/],
])('exercise %i is refused with %p replaced by %p', (number, from, to, problem) => {
  expect(() => readEdited(number, from, to)).toThrow(problem);
  expect(() => readEdited(number, from, to, 'copy.yaml')).toThrow(problem);
});

test('another question frees a copy from the task, but not the exercise itself', () => {
  const edit = [/^question: .*([^]*)^timeline:\n.*\n/m, 'question: Mine?$1'];
  expect(readEdited(1, ...edit, 'copy.yaml').isExercise).toBe(false);
  expect(() => readEdited(1, ...edit)).toThrow(/timeline belongs to the task/);
});

test('a learner may add figures', () => {
  expect(readEdited(1, /^expect:/m, 'figures: [p95]\nexpect:').isExercise).toBe(true);
});

test.each(Object.values(exercises).flatMap(({ code }) => code ?? []))(
  "the digest of $service covers its books, but not the learner's file",
  ({ service, file, digest }) => {
    const folder = newTempFolder('workshop-');
    cpSync(workshopFolder, folder, { recursive: true });
    appendFileSync(join(folder, service, file), '// A cure.');
    expect(digestOf(service, folder)).toBe(digest);
    appendFileSync(join(folder, service, 'books.ts'), '// No cure.');
    expect(digestOf(service, folder)).not.toBe(digest);
  },
);

test('only an exercise whose fault has acted is solved', () => {
  const figures = { 'stale-reads': 0, 'primary-reads': 10, 'requests (hot-sku)': 360 };
  const judge = (text, more) => newReportForTest(text, { yours: [newTrialForTest(figures, more)] });
  expect(judge(textOf(3))).toMatchObject({
    answer: expect.stringMatching(/^Solved\. No/),
    zh: { answer: expect.stringMatching(/^已解决。没有/) },
  });
  expect(judge(textOf(3), { doubts: [neverActed] })).toMatchObject({
    verdict: 'undecided',
    answer: expect.stringMatching(/^Undecided/),
  });
  expect(judge(textOf(3).replace('Why', 'And why')).answer).toMatch(/^No customer/);
});
