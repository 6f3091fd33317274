import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { whole } from '#cli/reports/figures.js';
import { describeStep, describeWorkload, titleOfRow } from '#cli/reports/stage-capacity-text.js';
import type { Evolution } from '#contract/console/evolution.js';
import { repositoryRoot } from '#launcher/repository.js';
import { capacityRowsOf } from '#pictures/capacity.js';
import { formatFigure } from '#pictures/figure-text.js';
import type { Section } from './section.js';

const recording = join(repositoryRoot, 'tools/console/page/recorded/evolution.json');

/** The leading rows of the matrix, from the recording that the console shows. */
export function capacitySection(): Section {
  const section = {
    title: 'Capacity of the stages',
    command: 'npx tristate evolution --pressures capacity --record',
  };
  const evolution = JSON.parse(readFileSync(recording, 'utf8')) as Evolution;
  const { capacity } = evolution;
  if (capacity === undefined) return section;
  const { recordedAt, machine } = capacity;
  const rows = capacityRowsOf(evolution).flatMap((row) =>
    row.cells.map((cell) => [
      titleOfRow(row),
      String(cell.stage),
      String(cell.instances),
      cell.cores.toFixed(1),
      whole(cell.rate.median),
      cell.rates.map(whole).join(', '),
      describeStep(row, cell),
      formatFigure(cell.rate.median / (row.cells[0]?.rate.median ?? 1), 'factor'),
      cell.limiter,
      cell.machines
        .slice(0, 2)
        .map(({ name, busyPercent }) => `${name} ${busyPercent} %`)
        .join(', '),
    ]),
  );
  const aims =
    'The aims are gains for browsing at stages 2, 3, 5 and 6, with five times stage 1 in every shop, and a gain for the sale at stage 8.';
  return {
    ...section,
    measured: {
      method: `${describeWorkload(capacity).join(' ')} [stages.md](stages.md#capacity) explains the workload. ${aims}`,
      columns: [
        'workload',
        'stage',
        'instances',
        'cores',
        'requests/s',
        'each shop',
        'step',
        '÷ stage 1',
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
