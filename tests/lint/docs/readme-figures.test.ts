import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { repositoryRoot } from '#launcher/repository.js';
import { verdictOf } from '#console/page/stages/compared-steps.js';
import { expectGenerated } from '../../support/run/expect-generated.js';

/**
 * The bold numbers of both READMEs, in their order. Each entry has the heading of a table in docs/reference/results.md, the first
 * cells of a row, and the title of a column. To add a figure, add an entry here, write `**0**` at its place in both
 * READMEs, and run `UPDATE=1 npm test -- readme-figures`.
 */
const figures = [
  ['Orders', 'saga (stage 10) | 64', 'orders/s'],
  ['Orders', 'local (stage 1) | 64', 'orders/s'],
  ['Saga beside DBOS', '16', 'rate, saga ÷ DBOS'],
  ['Saga beside DBOS', '16, no batching', 'rate, saga ÷ DBOS'],
  ['Cached reads', '5000', 'rate ÷ plain Nest'],
  ['Cached reads', '50000, skewed', 'rate ÷ plain Nest'],
  ['Database failover with Patroni', "the shop's own", 'write gap, s'],
  ['Idle shop', 'all', 'MiB, idle'],
];

const results = readFileSync(join(repositoryRoot, 'docs/reference/results.md'), 'utf8');
const boldNumber = /\*\*[\d.,]+\*\*/g;
const cellsOf = (line = '') => line.split('|').map((cell) => cell.trim());

/** Finds the table cell of docs/reference/results.md that an entry of `figures` names, and returns the cell's leading number. */
function readFigure([heading, row, column]) {
  const lines =
    results
      .split(/^#+ /m)
      .find((section) => section.startsWith(`${heading}\n`))
      ?.split('\n') ?? [];
  const titles = cellsOf(lines.find((line) => line.startsWith('|')));
  const cells = cellsOf(lines.find((line) => line.startsWith(`| ${row} |`)));
  const number = /^[\d.,]*\d/.exec(cells[titles.indexOf(column)] ?? '')?.[0];
  if (number === undefined) throw new Error(`"${heading}" has no number in row "${row}", column "${column}"`);
  return number;
}

test.each(['README.md', 'README.zh-CN.md'])(
  '%s has the figures of docs/reference/results.md; UPDATE=1 copies them',
  (name) => {
    const file = join(repositoryRoot, name);
    const text = readFileSync(file, 'utf8');
    const numbers = figures.map(readFigure);
    expect(text.match(boldNumber)).toHaveLength(numbers.length);
    expectGenerated(
      file,
      text.replaceAll(boldNumber, () => `**${numbers.shift()}**`),
    );
  },
);

test('docs/reference/results.md supports the claims that the READMEs and the Grow talk make without a figure', () => {
  const valueOf = (...cell) => Number(readFigure(cell).replaceAll(',', ''));
  const ordersOf = (shop) => valueOf('Orders', `${shop} | 64`, 'orders/s');
  // With batching, stage 10 wins much of its loss back. No text says which stage then leads: that depends on the machine.
  expect(ordersOf('saga (stage 10)')).toBeGreaterThan(0.6 * ordersOf('local (stage 1)'));
  // Without batching, stage 10 loses in every turn.
  expect(results).toMatch(/^\| large-machine .* × \(0\.\d+ to 0\./m);
  // The split within one cluster is a clear loss, although its range includes 1.
  const sharedCluster = readFileSync(join(repositoryRoot, 'bench/results/step-shared-cluster.json'), 'utf8');
  expect(verdictOf(JSON.parse(sharedCluster).comparison.ratio)).toBe('loss');
});
