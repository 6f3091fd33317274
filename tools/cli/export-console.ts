import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Evolution } from '#contract/console/evolution.js';
import type { ExportedData } from '#contract/console/exported.js';
import type { RunKind } from '#contract/console/run-kinds.js';
import type { LabReport } from '#labs/shared/report/lab-report.js';
import { repositoryRoot } from '#launcher/repository.js';
import { labs } from './labs.js';
import { listLabs } from './reports/lab-list.js';

/** The console as one HTML file that needs no server. */
export function exportConsole(): string {
  const read = (path: string): string => readFileSync(join(repositoryRoot, path), 'utf8');
  const data: ExportedData = {
    plans: JSON.parse(read('dist/stage-plans.json')) as ExportedData['plans'],
    evolution: JSON.parse(read('tools/console/page/recorded/evolution.json')) as Evolution,
    labs: labs.flatMap((report) => {
      const { exported } = report;
      return exported === undefined
        ? []
        : listLabs([report], new Set()).map((lab) => withoutShop(lab, exported));
    }),
  };
  // A `<` in the data could end its script element.
  const json = JSON.stringify(data).replaceAll('<', '\\u003c');
  return read('dist/console/exported.html').replace('%DATA%', () => json);
}

function withoutShop(
  lab: RunKind,
  { omittedParams = [], omittedChoices = [] }: NonNullable<LabReport['exported']>,
): RunKind {
  const properties = Object.entries(lab.params.properties)
    .filter(([name]) => !omittedParams.includes(name))
    .map(([name, schema]) => {
      const choices = schema.enum?.filter((choice) => !omittedChoices.includes(choice));
      return [name, { ...schema, ...(choices && { enum: choices }) }] as const;
    });
  return { ...lab, params: { ...lab.params, properties: Object.fromEntries(properties) }, missing: [] };
}
