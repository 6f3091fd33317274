import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { removableValues } from '#launcher/plan/values/blanks.js';
import { mainTypeOf } from '#launcher/plan/values/schema.js';
import { sampleOf } from '../../support/run/runs-all.js';
import { normalize, render, template } from './render.js';
import { chartFolder } from './tools.js';
import { defaults, leaves, resolved, schema, type Leaf, type SchemaNode } from './values-table.js';

/** Values that no template uses: the description of the stage, and settings of the local launcher. */
const readElsewhere =
  /^(stage\.(pressure|change|gain|newProblem)|postgres\.networkFaults$|machines\.method$)/;
/** They act only together with other values, with which customs.test.ts checks them. */
const checkedElsewhere = /^global\./;

const templates = readdirSync(path.join(chartFolder, 'templates'), { recursive: true, encoding: 'utf8' })
  .filter((name) => /\.(yaml|tpl|txt)$/.test(name))
  .map((name) => readFileSync(path.join(chartFolder, 'templates', name), 'utf8'))
  .join('\n');

/** Rendered with everything switched on, a value that is changed must change something. */
const everything = 'ci/high-availability-values.yaml';

describe('the values', () => {
  it('all have a description', () => {
    expect(leaves().filter(({ node }) => node.description === undefined)).toEqual([]);
  });

  it('have no default where values.yaml names none', () => {
    const resources = leaves().filter(({ path: leaf }) => /^services\.[\w-]+\.resources$/.test(leaf));
    expect(resources.length).toBeGreaterThan(0);
    expect(resources.filter(({ value }) => value !== undefined)).toEqual([]);
  });

  it('allow no unknown key', () => {
    const open: string[] = [];
    const look = (node: SchemaNode, at: string): void => {
      const { properties, additionalProperties } = resolved(node);
      if (typeof additionalProperties === 'object' && at === 'values.services')
        look(additionalProperties, `${at}.*`);
      else if (properties !== undefined && additionalProperties !== false) open.push(at);
      for (const [key, child] of Object.entries(properties ?? {})) look(child, `${at}.${key}`);
    };
    look(schema, 'values');
    // Global values are shared with other charts.
    expect(open).toEqual(['values.global']);
  });

  it('are in the schema if a template reads them', () => {
    const known = new Set<string>();
    for (const { path: leaf } of leaves())
      leaf.split('.').forEach((_, index, keys) => known.add(keys.slice(0, index + 1).join('.')));
    const read = [...templates.matchAll(/\.Values((?:\.[A-Za-z][A-Za-z0-9]*)+)/g)].map(([, key = '']) =>
      key.slice(1),
    );
    expect(read.length).toBeGreaterThan(50);
    expect([...new Set(read)].filter((key) => !known.has(key))).toEqual([]);
  });

  it('all have an effect on a template', () => {
    const unnamed = leaves()
      .filter(
        ({ path: leaf, node }) =>
          !readElsewhere.test(leaf) && !checkedElsewhere.test(leaf) && !('const' in node),
      )
      .filter(({ path: leaf }) => !isNamed(leaf));
    const unread = sampleOf(unnamed, 4)
      .filter((leaf) => !changesSomething(leaf))
      .map(({ path: leaf }) => leaf);
    expect(unread).toEqual([]);
  });

  const parents = [...new Set(leaves().map(({ path: leaf }) => leaf.replace(/\.?[^.]+$/, '')))].filter(
    (at) => at !== '' && at !== 'global',
  );
  // Helm reports all violations of the schema at once.
  const { errors } = template(undefined, ...parents.map((at) => `${at}.nobodyKnows=1`));

  it.each(parents)('reject a misspelt key in %s', (at) => {
    expect(errors).toContain(
      `at '/${at.replaceAll('.', '/')}': additional properties 'nobodyKnows' not allowed`,
    );
  });

  // UPDATE=1 rewrites the file.
  it('are copied to files/defaults.json, from which the templates fill blanks', () => {
    const file = path.join(chartFolder, 'files/defaults.json');
    const expected = { removable: removableValues.source, values: defaults };
    if (process.env['UPDATE'] === '1') writeFileSync(file, `${JSON.stringify(expected, undefined, 2)}\n`);
    expect(JSON.parse(readFileSync(file, 'utf8'))).toEqual(expected);
  });

  it('have their top-level keys in the README of the chart', () => {
    const readme = readFileSync(path.join(chartFolder, 'README.md'), 'utf8');
    expect(Object.keys(defaults).filter((key) => !readme.includes(`\`${key}\``))).toEqual([]);
  });
});

/** Whether a template contains the complete path of the value. */
function isNamed(leaf: string): boolean {
  return new RegExp(`(?:\\.Values|\\$values)\\.${leaf.replaceAll('.', '\\.')}(?![\\w.])`).test(templates);
}

/**
 * Whether another value changes the output, or is rejected by a template. A rejection by the schema does not
 * count.
 */
function changesSomething({ path: leaf, node, value }: Leaf): boolean {
  const file = leaf.startsWith('services.monolith') ? 'stages/01-single.yaml' : everything;
  const other = anotherValue(leaf, node, value);
  const { status, output, errors } = template(file, `${leaf}=${JSON.stringify(other)}`);
  if (status !== 0) return errors.includes('validation.yaml');
  return normalize(output) !== renderedOnce(file);
}

const rendered = new Map<string, string>();

function renderedOnce(file: string): string {
  const text = rendered.get(file) ?? render(file);
  rendered.set(file, text);
  return text;
}

function anotherValue(leaf: string, node: SchemaNode, value: unknown): unknown {
  if (node.enum !== undefined) return node.enum.findLast((choice) => choice !== value);
  if (leaf.endsWith('.program')) return 'examples/other';
  if (leaf.endsWith('resources')) return { limits: { memory: '333Mi' } };
  switch (mainTypeOf(node)) {
    case 'boolean':
      return value === false;
    case 'integer':
      return Number(value) + (Number(value) === node.maximum ? -1 : 2);
    case 'array':
      return leaf.endsWith('.calls') ? ['search'] : [];
    case 'object':
      return { other: 'value' };
    default:
      return 'other';
  }
}
