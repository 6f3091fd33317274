import * as registry from '#labs/registry.js';
import type { LabReport } from '#labs/shared/report/lab-report.js';

/** Every lab with its report, in alphabetical order. */
export const labs: readonly LabReport[] = Object.values(registry).sort((one, other) =>
  one.lab.id < other.lab.id ? -1 : 1,
);
