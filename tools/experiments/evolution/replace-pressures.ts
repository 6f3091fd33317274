import type { Evolution } from '#contract/console/evolution.js';
import { gainRows, priceRows } from './pressures.js';

/**
 * Returns `recorded`, with the rows and runs of each pressure that `measured` has. A row is replaced as a whole, because
 * only the cells of one run can be compared.
 */
export function replacePressures(recorded: Evolution, measured: Evolution): Evolution {
  const rows = [...measured.matrix, ...recorded.matrix];
  const experiments = new Set(measured.runs.map(({ experiment }) => experiment));
  return {
    ...(measured.stages.length > 0 ? measured : recorded),
    matrix: [...gainRows, ...priceRows].flatMap(({ id }) => rows.find((row) => row.id === id) ?? []),
    runs: [...recorded.runs.filter(({ experiment }) => !experiments.has(experiment)), ...measured.runs],
  };
}
