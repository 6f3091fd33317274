import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { whole } from '#cli/reports/figures.js';
import { describeStep, describeWorkload } from '#cli/reports/stage-capacity-text.js';
import type { Evolution } from '#contract/console/evolution.js';
import { repositoryRoot } from '#launcher/repository.js';
import { customersOf } from '#pictures/capacity.js';
import { formatFigure } from '#pictures/figure-text.js';
import type { Section } from './section.js';

const recording = join(repositoryRoot, 'tools/console/page/recorded/evolution.json');

/** The leading row of the matrix, from the recording that the console shows. */
export function capacitySection(): Section {
  const section = {
    title: 'Capacity of the stages',
    command: 'npx tristate evolution --pressures capacity --record',
  };
  const { capacity } = JSON.parse(readFileSync(recording, 'utf8')) as Evolution;
  if (capacity === undefined) return section;
  const { cells, recordedAt, machine } = capacity;
  const first = cells[0]?.rate.median ?? 1;
  const rows = cells.map((cell) => [
    String(cell.stage),
    whole(cell.rate.median),
    cell.rates.map(whole).join(', '),
    describeStep(capacity, cell),
    formatFigure(cell.rate.median / first, 'factor'),
    whole(customersOf(cell)),
    cell.limiter,
    cell.machines
      .slice(0, 2)
      .map(({ name, busyPercent }) => `${name} ${busyPercent} %`)
      .join(', '),
  ]);
  const aims = 'The aims are gains at stages 2, 3, 5 and 7, and five times stage 1 at stage 7.';
  return {
    ...section,
    measured: {
      method: `${describeWorkload(capacity).join(' ')} [stages.md](stages.md#capacity) explains the workload. ${aims}`,
      columns: [
        'stage',
        'requests/s',
        'searches',
        'step',
        '÷ stage 1',
        'customers',
        'bottleneck',
        'busiest machines',
      ],
      rows,
      date: recordedAt.slice(0, 10),
      commit: '',
      machine: `${machine.cores} cores, ${(machine.memoryMb / 1_024).toFixed(1)} GiB`,
    },
  };
}
