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
  ['Beside the previous release', 'How long do a first start and an experiment take?'],
  ['Saga beside DBOS', 'How fast is an order, compared with a workflow library?'],
  ['Database failover with Patroni', 'How long do writes stop when the primary dies?'],
  ['Idle shop', 'How much CPU time and memory does the shop need?'],
]);

const introduction = `# Results

<!-- Generated from bench/results: npm run bench -- docs -->

Each subject has one table, with its method, command and machine. The load generator always shared the two cores with the
shop, and the speed of the machine varied between runs. So compare figures within a table, and not between tables or with
other machines. *p50* and *p99* are percentiles of the latency. [benchmarks.md](benchmarks.md) explains the benchmarks, and
the files in \`bench/results/\` have the single rounds and the measured commit. The benchmarks ran one after the other, so the load
average before a run includes the previous one.`;

export function renderResultsPage(sections: readonly Section[]): string {
  const leading = [...leadingQuestions.keys()].flatMap((title) =>
    sections.filter((one) => one.title === title),
  );
  const others = sections.filter((one) => !leading.includes(one));
  const parts = [
    introduction,
    leading.map(({ title }) => `- [${leadingQuestions.get(title)}](#${anchorOf(title)})`).join('\n'),
    '[Further results](#further-results) lists all other tables.',
    ...leading.map(renderSection),
    '## Further results',
    others.map(({ title }) => `[${title}](#${anchorOf(title)})`).join(' ·\n'),
    ...others.map(renderSection),
  ];
  return `${parts.join('\n\n')}\n`;
}

function renderSection({ title, command, measured }: Section): string {
  if (measured === undefined) return `## ${title}\n\nNot measured yet: \`${command}\`.`;
  const { method, columns, rows, machine, date } = measured;
  const source = command === undefined ? 'none in this repository' : `\`${command}\``;
  return [
    `## ${title}`,
    method,
    renderMarkdownTable(columns, rows),
    `- Command: ${source}\n- Machine, on ${date}: ${machine}`,
  ].join('\n\n');
}

function anchorOf(title: string): string {
  return title
    .toLowerCase()
    .replaceAll(/[^\w -]/g, '')
    .replaceAll(' ', '-');
}
