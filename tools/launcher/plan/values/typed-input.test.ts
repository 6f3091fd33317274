import { expect, test } from '@jest/globals';
import { chartFolder } from '../../repository.js';
import { readSchema } from './schema.js';
import { applySet } from './set-option.js';
import { parseValues } from './values-file.js';

const set = (argument: string): unknown => applySet({}, '--set', argument, readSchema(chartFolder));

test.each([
  '```yaml\nmachines:\n  cpu: 0.2\n```\n',
  'machines：\n  cpu：0.2\n',
  'machines:\n  cpu：0.2\n',
  'machines:\n\tcpu: 0.2\n',
])('a file of values may be %j', (text) => {
  expect(parseValues(text, 'my.yaml').values).toEqual({ machines: { cpu: 0.2 } });
});

test('a tab among spaces is named with its line', () => {
  expect(() => parseValues('machines:\n  cpu: 0.2\n\tmethod: auto\n', 'my.yaml')).toThrow(
    'my.yaml is not valid YAML at line 3: this line is indented with a tab',
  );
});

test('--set reads full-width digits and signs, and keeps them in a text', () => {
  expect(set('machines.cpu＝０．２，postgres.replicas=３,stage.name=一，二＝３')).toEqual({
    machines: { cpu: 0.2 },
    postgres: { replicas: 3 },
    stage: { name: '一，二＝３' },
  });
});

test.each([
  ['machines.cpu=0,2', 'Write 0.2.'],
  ['machines.cpu=0,125,postgres.replicas=1', 'Write 0.125.'],
  ['orders.deadlineMs=1,5s', 'Write 1.5s.'],
  ['catalogue.products=10,000', 'Write 10000 or 10.000.'],
  ['stage.name=a,b', 'Write a comma inside a value as \\,'],
])('--set %s gets the advice: %s', (argument, advice) => {
  expect(() => set(argument)).toThrow(advice);
});
