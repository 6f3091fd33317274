import { expect, test } from '@jest/globals';
import { openShipped } from './find-file.js';
import { readExperiment } from './read-experiment.js';
import { Source } from './source.js';
import { refuseMissingCommand, withCommand } from './with-command.js';

const read = (text) => withCommand(readExperiment(new Source('mine.yaml', `question: q\n${text}`)));

test.each([
  ['variants: { a: , b: }', /mine.yaml:2:1: a command runs once, so the file can have only one variant/],
  ['rounds: 2', /only one round/],
  ['load: { shape: ramp, peak: 200 }', /the shape ramp needs a load of a fixed duration/],
  ['figures: [stale-reads]', /stale-reads needs a load of a fixed duration/],
  ['command: helm upgrade', /a file is data/],
])('refuses `%s` beside a command', (text, message) => {
  expect(() => read(text)).toThrow(message);
});

test('expects no lost order and the invariants, unless the file has its own expectations on them', () => {
  expect(read('').expectations).toMatchObject([
    { figure: { figure: 'lost-orders' }, max: 0 },
    { kind: 'invariants', hold: true },
  ]);
  const own = read('expect: [{ figure: lost-orders, min: 1 }, { invariants: broken }]');
  expect(own.expectations).toMatchObject([{ min: 1 }, { hold: false }]);
});

test('watch shows how to give its command', () => {
  expect(() => refuseMissingCommand(readExperiment(openShipped('watch')))).toThrow(
    'npx tristate run watch -- ',
  );
});
