import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { whole } from '#cli/reports/figures.js';
import { describeWorkload, titleOfRow } from '#cli/reports/stage-capacity-text.js';
import type { Evolution } from '#contract/console/evolution.js';
import { repositoryRoot } from '#launcher/repository.js';
import { capacityRowsOf, stepsOf } from '#pictures/capacity.js';
import { formatFigure } from '#pictures/figure-text.js';
import { describeStep, nameStep } from '#pictures/ladder.js';
import { gridOf, type Section } from './section.js';

const recording = join(repositoryRoot, 'tools/console/page/recorded/evolution.json');

/**
 * Returns the section of docs/results.md with the measured capacity of each stage. It reads evolution.json, the
 * recorded measurements that the web console also shows.
 */
export function capacitySection(): Section {
  const section = {
    title: 'Capacity of the stages',
    command: 'npx tristate evolution --pressures capacity --record',
  };
  const evolution = JSON.parse(readFileSync(recording, 'utf8')) as Evolution;
  const { capacity } = evolution;
  if (capacity === undefined) return section;
  const { recordedAt, machine } = capacity;
  const cells = capacityRowsOf(evolution).flatMap((row) => stepsOf(row).map((cell) => ({ row, cell })));
  return {
    ...section,
    measured: {
      method: `${describeWorkload(capacity).join(' ')} [stages.md](stages.md#capacity) explains the workload.`,
      ...gridOf(cells, {
        workload: ({ row }) => titleOfRow(row),
        stage: ({ cell }) => [cell.stage, cell.variant ?? []].flat().join(', '),
        shop: ({ row, cell }) => nameStep(row, cell),
        instances: ({ cell }) => cell.instances,
        clusters: ({ cell }) => cell.clusters,
        cores: ({ cell }) => cell.cores.toFixed(1),
        'requests/s': ({ cell }) => whole(cell.rate.median),
        'each shop': ({ cell }) => cell.rates.map(whole).join(', '),
        step: ({ row, cell }) => describeStep(row, cell),
        '÷ stage 1': ({ row, cell }) =>
          formatFigure(cell.rate.median / (row.cells[0]?.rate.median ?? 1), 'factor'),
        bottleneck: ({ cell }) => cell.limiter,
        'busiest machines': ({ cell }) =>
          cell.machines
            .slice(0, 2)
            .map(({ name, busyPercent }) => `${name} ${busyPercent} %`)
            .join(', '),
      }),
      date: recordedAt.slice(0, 10),
      commit: '',
      machine: `${machine.cores} cores, ${(machine.memoryMb / 1_024).toFixed(1)} GiB`,
    },
  };
}
