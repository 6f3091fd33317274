import { resolve } from 'node:path';
import { describe as suite, expect, test } from '@jest/globals';

import { listStages } from '#launcher/plan/topology.js';
import { describe, tell } from './stages.js';

const chart = resolve('charts/tristate');

suite('stages', () => {
  test('are listed in order with their changes, in at most 96 columns', () => {
    const text = listStages(chart).map(describe).join('\n');
    const numbers = [...text.matchAll(/^ ?(\d+) {2}\S+$/gm)].map(([, number]) => Number(number));
    expect(numbers).toEqual([...numbers].sort((one, other) => one - other));
    expect(numbers).toEqual(expect.arrayContaining([1, 10]));
    expect(text).toMatch(/^ 3 {2}cluster\n {4}Three stateless instances run/m);
    expect(Math.max(...text.split('\n').map((line) => line.length))).toBeLessThanOrEqual(96);
  });

  test('describe their purpose, their processes and the command to start them', () => {
    const [values] = listStages(chart, 5);
    if (values === undefined) throw new Error('there is no stage 5');
    const text = tell(values);
    expect(text).toMatch(/^Stage 5, read-write-split\n\n {2}problem {6}Three instances/);
    for (const title of ['change', 'gain', 'new problem'])
      expect(text).toMatch(new RegExp(`^  ${title} +\\S`, 'm'));
    expect(text.replace(/\s+/g, ' ')).toContain(
      'nginx, database-failover, monolith 3 times, PostgreSQL as a primary with 2 replicas',
    );
    expect(text).toContain('npx tristate up --stage 5');
  });

  test('are rejected if they do not exist, with a list of all stages', () => {
    expect(() => listStages(chart, 11)).toThrow('Stage 11 does not exist. The stages are 1 (single)');
  });
});
