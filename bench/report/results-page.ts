import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from 'commander';
import { renderMarkdownTable } from '#cli/text-table.js';
import { repositoryRoot } from '#launcher/repository.js';
import { benchSections } from './bench-sections.js';
import { capacitySection } from './capacity-report.js';
import { readRecords } from './results-folder.js';
import type { Section } from './section.js';

export const resultsPage = join(repositoryRoot, 'docs/results.md');

export function addDocs(program: Command): void {
  program
    .command('docs')
    .description('write the latest results into docs/results.md')
    .action(() => writeFileSync(resultsPage, renderResultsPage(readSections())));
}

/** The benchmarks, followed by the tables that were copied from the output of other commands. */
export function readSections(): Section[] {
  return [capacitySection(), ...benchSections(), ...readRecords()];
}

/** The sections with which the page begins, by their titles. */
export const leadingQuestions: ReadonlyMap<string, string> = new Map([
  ['Capacity of the stages', 'How many customers does each stage carry, and what limits it?'],
  ['Evolve', 'Does the shop keep selling while it grows?'],
  ['Beside version 0.2.0', 'How long do a first start and an experiment take?'],
  ['Saga beside DBOS', 'How fast is an order, compared with a workflow library?'],
  ['Database failover with Patroni', 'How long do writes stop when the primary dies?'],
  ['Idle shop', 'How much CPU time and memory does the shop need?'],
]);

const introduction = `# Results

<!-- Generated from bench/results: npm run bench -- docs -->

Each subject has one table, with its method, command and machine. The load generator always shared the two cores with the
shop, and the speed of the machine varied between runs. So compare figures within a table, and not between tables or with
other machines. *p50* and *p99* are percentiles of the latency. [benchmarks.md](design/benchmarks.md) explains the benchmarks, and
the files in \`bench/results/\` have the single rounds, the load average and the measured commit.`;

export function renderResultsPage(sections: readonly Section[]): string {
  const leading = [...leadingQuestions.keys()].flatMap((title) =>
    sections.filter((one) => one.title === title),
  );
  const others = sections.filter((one) => !leading.includes(one));
  const letters = letterMachines(sections);
  const render = (section: Section): string => renderSection(section, letters);
  const parts = [
    introduction,
    leading.map(({ title }) => `- [${leadingQuestions.get(title)}](#${anchorOf(title)})`).join('\n'),
    ...leading.map(render),
    '## Further results',
    'The other benchmarks follow, and then the tables of labs and tests in alphabetical order.',
    ...others.map(render),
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

function anchorOf(title: string): string {
  return title
    .toLowerCase()
    .replaceAll(/[^\w -]/g, '')
    .replaceAll(' ', '-');
}
