import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from '@jest/globals';
import { parse, stringify } from 'yaml';
import { useExperiments } from '../experiments.js';
import { repository, START_DEADLINE_MS } from '../shop.js';

const { run } = useExperiments();

const folder = path.join(repository, 'experiments');
const read = (name) => parse(readFileSync(path.join(folder, `${name}.yaml`), 'utf8'));

const twoKeys =
  /^Cause: the customer repeated .* took the keys ([\w-]+)(?: and \1\.\d|\.\d and \1) for different orders\.$/;
const replica = /^Cause: the read was answered from the replica postgres-\d/;
const lostCommit =
  /the failover at [\d.]+ s made \S*postgres-\d the primary, which had not received the commit/;

/** Each variant that a shipped experiment expects to do damage, with the figure of that damage and its cause. */
const damages = [
  ['double-charge', 'new key', 'double-charges', twoKeys],
  ['hedged-requests', 'hedged with new keys', 'double-charges', twoKeys],
  [
    'bad-release',
    'wrong',
    'damaged-orders',
    /account-canary-1 \(version \S+\+wrong\) reported its part as done/,
  ],
  ['cap-read', 'eventual', 'stale-reads', replica],
  ['stage-05-many-reads', 'stage 5 with eventual', 'stale-reads', replica],
  ['layout-lost-debit', 'shared', 'lost-orders', lostCommit],
  ['layout-lost-debit', 'separate', 'damaged-orders', lostCommit],
  [
    'split-brain',
    'lease by the wall clock',
    'lost-orders',
    /^Cause: the failover at .* postgres-\d the primary/,
  ],
  ['stage-08-split-under-load', 'switch without a fence', 'lost-orders', /while “evolve to stage 8 .*moved/],
  ['stage-08-database-locked', 'stage 8', 'half-done-orders', /“lock the database of account”.*best-effort/],
  ['stage-10-crash-in-order', 'stage 9', 'half-done-orders', /“kill order-1, order-2”.*best-effort/],
] as const;

test('each damage that a shipped experiment expects is in the list', () => {
  const isDamage = /^(double-charges|stale-reads|(lost|damaged|half-done)-orders)$/;
  const expected = readdirSync(folder)
    .filter((file) => file.endsWith('.yaml'))
    .map((file) => path.basename(file, '.yaml'))
    .flatMap((name) =>
      (read(name).expect ?? [])
        .filter(({ figure = '', min }) => isDamage.test(figure) && min !== undefined)
        .map(({ variant, figure }) => `${name}: ${variant}: ${figure}`),
    );
  expect(new Set(damages.map((row) => row.slice(0, 3).join(': ')))).toEqual(new Set(expected));
});

test.each(damages)(
  'the case of %s, %s, names the cause of its %s',
  async (name, variant, figure, cause) => {
    const { question, shop, settings, load, timeline, variants } = read(name);
    const check = { figure, max: figure === 'stale-reads' ? '0%' : 0 };
    const only = { [variant]: variants[variant] };
    const { report } = await run(
      stringify({ question, shop, settings, load, timeline, variants: only, expect: [check] }),
    );
    expect(report.error).toBeUndefined();
    expect(report.case?.cause?.en).toMatch(cause);
  },
  2 * START_DEADLINE_MS,
);
