import { join } from 'node:path';
import { whole } from '#rendering/figures.js';
import { comparisonNames, type ComparedShop, type Comparison } from '#contract/console/comparison.js';
import { quotaMethodTexts } from '#contract/machines.js';
import { repositoryRoot } from '#launcher/repository.js';
import { median } from '#load/median.js';
import { usualClients, type StepResult } from '../step/step-bench.js';
import { readResult } from './results-folder.js';
import { originOf, spread, tableOf, valuesOf, type Columns, type Report, type Section } from './section.js';

export const comparisonsFile = join(repositoryRoot, 'tools/console/page/recorded/comparisons.json');
/** With less idle time, processes wait for a real core although their quota is not used up. */
const minIdleCores = 0.2;

/** The console's page has a size limit, so its file omits these fields. */
const unshownFields = new Set(['recordedAt', 'memoryMb', 'bottleneck']);

const shopColumns: Columns<ComparedShop> = {
  stage: ({ stage }) => stage,
  'requests/s': ({ perSecond }) => whole(perSecond),
  bottleneck: ({ bottleneck }) => bottleneck,
  failed: ({ failed }) => failed,
  processes: ({ processes }) => processes,
  MiB: ({ memoryMb }) => whole(memoryMb),
  'lone request, ms': ({ loneMs }) => loneMs.toFixed(1),
};

const readSteps = (): StepResult[] =>
  comparisonNames.flatMap((name) => readResult<StepResult>(`step-${name}`) ?? []);

const formatRatio = ({ ratio }: Pick<Comparison, 'ratio'>): string =>
  spread([ratio.min, ratio.median, ratio.max], { digits: 2, unit: ' ×' });

const describeMethod = ({ plan }: StepResult): string =>
  `Two shops run side by side, and are loaded alternately, by ${usualClients} clients. Median and range of ${plan.runs} alternations of ${plan.seconds} s; the rates are from the median alternation.`;

/**
 * Returns the content of `comparisonsFile`: the published comparisons without their single runs. `busyPercent` is the
 * median CPU load of the busiest machine before the step, for a shop with quotas.
 */
export function renderComparisons(): string {
  const lines = readSteps().map(({ machine, comparison, sides }) => {
    const loads = sides[0]!.runs.flatMap(({ busyPercent }) => Object.values(busyPercent).slice(0, 1));
    const shown = {
      ...comparison,
      version: machine.version,
      busyPercent: loads.length > 0 ? median(loads) : undefined,
    };
    return JSON.stringify(shown, (key, value: unknown) => (unshownFields.has(key) ? undefined : value));
  });
  return `[\n${lines.join(',\n')}\n]\n`;
}

export function stepReport(result: StepResult): Report {
  const { comparison, sides } = result;
  const { name, condition, before, after } = comparison;
  const recorded = readResult<StepResult>(`step-${name}`)?.comparison;
  const wasFull = sides.some(({ runs }) => median(valuesOf(runs, 'idleCores')) < minIdleCores);
  const method = sides[0]?.runs[0]?.method;
  return [
    tableOf(`${name}: ${condition}.\n${describeMethod(result)}`, [before, after], {
      shop: (shop) => (shop === before ? 'before' : 'after'),
      ...shopColumns,
    }),
    `after ÷ before: ${formatRatio(comparison)}; recorded: ${recorded ? formatRatio(recorded) : 'nothing'}`,
    method && `The machines were limited by ${quotaMethodTexts[method]}.`,
    method && wasFull ? '! The computer was full, which distorts the ratio. Stop other programs.' : undefined,
  ];
}

export function stepSection(): Section {
  const section = { title: 'Steps', command: 'npm run bench -- step NAME' };
  const results = readSteps();
  const [first] = results;
  if (first === undefined) return section;
  const changes = Object.entries(shopColumns).map(([title, cell]) => {
    const change = ({ before, after }: Comparison): string =>
      [...new Set([before, after].map(cell))].join(' → ');
    return [title, change] as const;
  });
  const table = tableOf(
    `${describeMethod(first)} Each row has [its own conditions](stages.md#comparisons), so the ratios do not multiply. The row \`large-machine\` turns off the batching of stage 10, because stage 1 has none.`,
    results.map(({ comparison }) => comparison),
    {
      name: ({ name }) => name,
      condition: ({ condition }) => condition,
      'after ÷ before': formatRatio,
      ...Object.fromEntries(changes),
    },
  );
  const byDate = results.toSorted((one, other) => one.machine.date.localeCompare(other.machine.date));
  const origin = originOf(byDate.at(-1)!.machine);
  const older = Map.groupBy(
    byDate.filter(({ machine }) => machine.version !== origin.version),
    ({ machine }) => `Tristate ${machine.version} on node ${machine.versions['node']}`,
  );
  const olderRows = [...older].map(
    ([version, rows]) =>
      ` These rows are from ${version}: ${rows.map(({ plan }) => `\`${plan.name}\``).join(', ')}.`,
  );
  return { ...section, measured: { ...table, ...origin, method: table.method + olderRows.join('') } };
}
