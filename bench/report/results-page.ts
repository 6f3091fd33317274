import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from 'commander';
import { renderMarkdownTable } from '#rendering/text-table.js';
import { repositoryRoot } from '#launcher/repository.js';
import { addedServiceTable } from '../order/added-service-bench.js';
import { scaleOutTable } from '../scaling/scale-out-bench.js';
import { cacheTable } from './cache-report.js';
import { commitTable } from './commit-report.js';
import { failoverTable, loadTesterTable, storeTable } from './component-reports.js';
import { dbosTable } from './dbos-report.js';
import type { Machine } from './machine.js';
import { orderTable } from './order-report.js';
import { readTable } from './reads-report.js';
import { adoptNewResults, readRecords, readResult } from './results-folder.js';
import { originOf, type Section, type Table } from './section.js';
import { comparisonsFile, renderComparisons, stepSection } from './step-report.js';

export const resultsPage = join(repositoryRoot, 'docs/reference/results.md');

export function addDocs(program: Command): void {
  program
    .command('docs')
    .description(
      'write the latest results into docs/reference/results.md, and the comparisons into the talks',
    )
    .action(() => {
      for (const name of adoptNewResults()) process.stdout.write(`Updated bench/results/${name}\n`);
      writeFileSync(resultsPage, renderPublishedPage());
      writeFileSync(comparisonsFile, renderComparisons());
    });
}

/** Returns the sections in the page's order: the benchmarks, and then the tables that were copied from other commands. */
export function readSections(): Section[] {
  return [
    stepSection(),
    benchSection('Orders', 'order', orderTable),
    benchSection('Orders with an added service', 'added-service', addedServiceTable),
    benchSection('Cached reads', 'reads', readTable),
    benchSection('Cache beside cache-manager', 'cache', cacheTable),
    benchSection('Saga beside DBOS', 'dbos', dbosTable),
    benchSection('Commit protocols', 'commit', commitTable),
    benchSection('Four instances beside one', 'scale-out', scaleOutTable),
    benchSection('Database failover with Patroni', 'failover', failoverTable),
    benchSection('Store beside etcd', 'store', storeTable),
    benchSection('Load tester', 'load', loadTesterTable),
    ...readRecords(),
  ].map(omitCompetingColumns);
}

/** Only the table Orders gives the throughput of the default shop. These tables keep their ratios, and omit their own rates and latencies. */
const competingColumns: Readonly<Record<string, readonly string[]>> = {
  Steps: ['lone request, ms'],
  'Four instances beside one': ['lone order, ms'],
  Overload: ['order throughput, per second'],
};

function omitCompetingColumns(section: Section): Section {
  const { title, measured } = section;
  if (measured === undefined) return section;
  const omit = (cells: readonly string[]): string[] =>
    cells.filter((_, index) => !competingColumns[title]?.includes(measured.columns[index] ?? ''));
  return {
    ...section,
    measured: { ...measured, columns: omit(measured.columns), rows: measured.rows.map(omit) },
  };
}

function benchSection<Result extends { readonly machine: Machine }>(
  title: string,
  bench: string,
  render: (result: Result) => Table,
): Section {
  const result = readResult<Result>(bench);
  const measured = result && { ...render(result), ...originOf(result.machine) };
  return { title, command: `npm run bench -- ${bench}`, ...(measured && { measured }) };
}

const heading = `# Results

<!-- Generated from bench/results: npm run bench -- docs -->`;

const howToRead = `These figures were measured on two cores. The load generator always shared them with the shop, and the speed of the machine varied between runs. So compare
figures within a table, and not between tables or with other machines. For the speed of the default shop, read [Orders](#orders).
Other tables set CPU quotas or turn batching off to show one effect, so their rates differ. Read their ratios instead.

[Benchmarks](../../bench/README.md) explains the methods, and lists further benchmarks that you can run. [Comparing results](comparing.md) says when a
difference counts. Each table names the version that it measured. The files in \`bench/results/\` have the single rounds, the load average and the measured commit.`;

/** Returns the text of docs/reference/results.md. */
export function renderPublishedPage(): string {
  return renderResultsPage(readSections());
}

export function renderResultsPage(sections: readonly Section[]): string {
  const letters = letterMachines(sections);
  const parts = [
    heading,
    howToRead,
    ...sections.map((section) => renderSection(section, letters)),
    '## Machines',
    [...letters].map(([machine, letter]) => `- ${letter}: ${machine}`).join('\n'),
  ];
  return `${parts.join('\n\n')}\n`;
}

/** The machines of the benchmarks, which the page describes once. A copied table has only a short remark. */
function letterMachines(sections: readonly Section[]): ReadonlyMap<string, string> {
  const machines = sections.flatMap(({ measured }) =>
    measured?.peers === undefined ? [] : [measured.machine],
  );
  return new Map([...new Set(machines)].map((machine, index) => [machine, String.fromCodePoint(65 + index)]));
}

function renderSection({ title, command, measured }: Section, letters: ReadonlyMap<string, string>): string {
  if (measured === undefined) return `## ${title}\n\nNot measured yet: \`${command}\`.`;
  const { method, columns, rows, machine, version, date, peers } = measured;
  const letter = letters.get(machine);
  const origin = [
    command === undefined ? 'No command in this repository' : `\`${command}\``,
    `Tristate ${version}`,
    date,
    letter === undefined ? machine : `[machine ${letter}](#machines)`,
    peers,
  ];
  return [`## ${title}`, method, renderMarkdownTable(columns, rows), origin.filter(Boolean).join('; ')].join(
    '\n\n',
  );
}
