import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from 'commander';
import { renderMarkdownTable } from '#cli/text-table.js';
import { repositoryRoot } from '#launcher/repository.js';
import { stallTable } from '../release/stall-result.js';
import { scaleOutTable } from '../scaling/scale-out-bench.js';
import { commitTable } from './commit-report.js';
import { failoverTable, loadTesterTable, storeTable } from './component-reports.js';
import { dbosTable } from './dbos-report.js';
import type { Machine } from './machine.js';
import { evolveTable } from './operation-reports.js';
import { orderTable } from './order-report.js';
import { adoptNewResults, readRecords, readResult } from './results-folder.js';
import { layoutTable, scalingTable, splitTable } from './scaling-report.js';
import { originOf, type Section, type Table } from './section.js';
import { comparisonsFile, renderComparisons, stepSection } from './step-report.js';
import { transportTable } from './transport-report.js';

export const resultsPage = join(repositoryRoot, 'docs/results.md');

export function addDocs(program: Command): void {
  program
    .command('docs')
    .description('write the latest results into docs/results.md, and the comparisons into the talks')
    .action(() => {
      for (const name of adoptNewResults()) process.stdout.write(`Updated bench/results/${name}\n`);
      writeFileSync(resultsPage, renderResultsPage(readSections()));
      writeFileSync(comparisonsFile, renderComparisons());
    });
}

/** Returns the sections in the page's order: the benchmarks, and then the tables that were copied from other commands. */
export function readSections(): Section[] {
  return [
    stepSection(),
    benchSection('Evolve', 'evolve', evolveTable),
    benchSection('Orders', 'order', orderTable),
    benchSection('Saga beside DBOS', 'dbos', dbosTable),
    benchSection('Commit protocols', 'commit', commitTable),
    benchSection('Transports', 'transport', transportTable),
    benchSection('Scaling', 'scaling', scalingTable),
    benchSection('Four instances beside one', 'scale-out', scaleOutTable),
    benchSection('A stalled primary', 'stall', stallTable),
    benchSection('Stage 5 beside stage 4', 'split', splitTable),
    benchSection('A cluster for each database', 'layout', layoutTable),
    benchSection('Database failover with Patroni', 'failover', failoverTable),
    benchSection('Store beside etcd', 'store', storeTable),
    benchSection('Load tester', 'load', loadTesterTable),
    ...readRecords(),
  ];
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

const introduction = `# Results

<!-- Generated from bench/results: npm run bench -- docs -->

The load generator always shared the two cores with the shop, and the speed of the machine varied between runs. So compare
figures within a table, and not between tables or with other machines. [Benchmarks](design/benchmarks.md) explains the methods, and
the files in \`bench/results/\` have the single rounds, the load average and the measured commit.`;

export function renderResultsPage(sections: readonly Section[]): string {
  const letters = letterMachines(sections);
  const parts = [
    introduction,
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
  const { method, columns, rows, machine, date, peers } = measured;
  const letter = letters.get(machine);
  const origin = [
    command === undefined ? 'No command in this repository' : `\`${command}\``,
    date,
    letter === undefined ? machine : `[machine ${letter}](#machines)`,
    peers,
  ];
  return [`## ${title}`, method, renderMarkdownTable(columns, rows), origin.filter(Boolean).join('; ')].join(
    '\n\n',
  );
}
