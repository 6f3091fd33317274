import { expect, test } from '@jest/globals';
import { toJsonSchema } from '#experiments/file/schema.js';
import { expectGenerated } from '../../support/run/expect-generated.js';

const head = `# Keys of an experiment

<!-- Generated from the schema: UPDATE=1 npm test -- experiment-keys -->

[Experiments](experiments.md) explains the file. A dot leads into a mapping, or into each entry of a list.

| key | meaning | choices |
|---|---|---|
`;
/** These repeat keys of the top level. */
const repeated = new Set(['zh', 'timeline.settings', 'timeline.balance']);

const formsOf = (schema) => [schema, ...[schema.anyOf ?? [], schema.items ?? []].flat().flatMap(formsOf)];
const keysOf = (schema) => formsOf(schema).flatMap(({ properties = {} }) => Object.entries(properties));

function rowsOf(path, schema) {
  const keys = repeated.has(path) ? [] : keysOf(schema);
  // Keys such as the names of the scenarios are explained by their parent.
  const areChoices = keys.every(([, { description }]) => description === undefined);
  const values = formsOf(schema).flatMap((form) => form.enum ?? []);
  const choices = new Set(areChoices ? [...values, ...keys.map(([key]) => key)] : []);
  return [
    [`\`${path}\``, schema.description, [...choices].map((choice) => `\`${choice}\``).join(', ')],
    ...(areChoices ? [] : keys.flatMap(([key, inner]) => rowsOf(`${path}.${key}`, inner))),
  ];
}

test('docs/reference/experiment-keys.md explains every key', () => {
  const rows = keysOf(toJsonSchema()).flatMap(([key, schema]) => rowsOf(key, schema));
  expect(rows.filter(([, meaning]) => meaning === undefined)).toEqual([]);
  expectGenerated(
    'docs/reference/experiment-keys.md',
    head + rows.map((row) => `| ${row.join(' | ')} |\n`).join(''),
  );
});
