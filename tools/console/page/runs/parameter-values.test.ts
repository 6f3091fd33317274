import { expect, test } from '@jest/globals';
import { commandOf } from '#contract/console/run-arguments.js';
import type { RunKind } from '#contract/console/run-kinds.js';
import { readFields, valuesOf, type Field } from './parameter-values.js';

const kind: RunKind = {
  id: 'example',
  command: 'npx tristate lab example',
  summary: '',
  steps: [],
  needs: [],
  missing: [],
  hasReport: false,
  params: {
    required: ['level'],
    properties: {
      level: { type: 'string', enum: ['strong', 'eventual'] },
      strategy: { type: 'string', enum: ['token'], onlyWith: { level: ['eventual'] } },
      seconds: { type: 'integer', minimum: 1, maximum: 60, default: 5 },
      quick: { type: 'boolean', default: false },
      pause: { type: 'array', maxItems: 2, items: { type: 'number', minimum: 1 }, default: [800, 1_500] },
      mix: {
        type: 'object',
        propertyNames: { type: 'string', enum: ['browse', 'order'] },
        additionalProperties: { type: 'integer', minimum: 1 },
        default: { browse: 4 },
      },
    },
  },
};

function read(texts: Readonly<Record<string, string>> = {}): Field[] {
  return readFields(kind, (name) => texts[name]);
}

test('a form begins with the defaults, and with the first choice where there is none', () => {
  const values = { level: 'strong', seconds: 5, quick: false, pause: [800, 1_500], mix: { browse: 4 } };
  expect(valuesOf(read())).toEqual(values);
  expect(read().every(({ isValid }) => isValid)).toBe(true);
});

test('a chosen option becomes a flag of the command', () => {
  const command = (quick: string): string => commandOf(kind, valuesOf(read({ quick })));
  expect(command('true')).toBe('npx tristate lab example --level strong --quick');
  expect(command('false')).toBe('npx tristate lab example --level strong');
});

test('a parameter without an effect is absent', () => {
  const names = (level: string): string[] => read({ level }).map(({ name }) => name);
  expect(names('eventual')).toContain('strategy');
  expect(names('strong')).not.toContain('strategy');
});

test.each([
  ['seconds', '61'],
  ['seconds', '1.5'],
  ['seconds', ''],
  ['seconds', '5; id'],
  ['level', 'weak'],
  ['pause', '1,2,3'],
  ['pause', '0'],
  ['mix', 'browse=0'],
  ['mix', 'steal=1'],
])('%s=%s is invalid', (name, text) => {
  expect(read({ [name]: text }).flatMap((field) => (field.isValid ? [] : [field.name]))).toEqual([name]);
});
