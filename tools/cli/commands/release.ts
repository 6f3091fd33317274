import { readFileSync } from 'node:fs';
import type { Command } from 'commander';

import { Failure } from '#client/failure.js';
import { LauncherClient } from '#client/launcher-client.js';
import { describeVersion } from '#contract/canaries.js';
import type { ReleaseRequest } from '#contract/release.js';
import { plainName } from '#input/names.js';
import { chartFolder } from '#launcher/repository.js';
import { findLiveRun } from '#launcher/state/run-record.js';
import { findStateFolder } from '#launcher/state/state-folder.js';
import { readOwnValues, type ValuesOptions } from '#launcher/plan/values/own-values.js';
import { readSchema } from '#launcher/plan/values/schema.js';
import { jsonOption, noUrlOption, printJson, stateOption, type CommonOptions } from '../options.js';
import { alignColumns } from '#rendering/text-table.js';
import { addValuesOptions } from '../values-options.js';

const descriptions = {
  start: 'start a canary, change its share, or replace the program of all instances',
  promote: 'replace the program of all instances with that of the canary, and stop the canary',
  rollback: 'stop the canary; without a canary, return to the former program',
} as const;

export function addRelease(program: Command): void {
  const group = program
    .command('release')
    .description('start, promote or roll back a new version of a service under live traffic')
    .addHelpText(
      'after',
      '\nFor example: release start -f examples/releases/wrong.yaml --set services.account.canary.percent=25\n' +
        'In Kubernetes, pass the same values to `helm upgrade`.',
    );
  const add = (action: keyof typeof descriptions): Command =>
    group
      .command(action)
      .description(descriptions[action])
      .addOption(stateOption())
      .addOption(noUrlOption())
      .addOption(jsonOption());
  addValuesOptions(add('start'), 'the running shop').action(
    async (options: CommonOptions & ValuesOptions) => {
      const { values } = await readOwnValues(options, readSchema(chartFolder));
      await release({ action: 'start', values }, options);
    },
  );
  for (const action of ['promote', 'rollback'] as const)
    add(action)
      .argument('[service]', 'for example account; all services by default', plainName)
      .action((service: string | undefined, options: CommonOptions) => release({ action, service }, options));
}

async function release(request: ReleaseRequest, options: CommonOptions): Promise<void> {
  const state = findStateFolder(options.state);
  const run = state && findLiveRun(state);
  if (state === undefined || run === undefined)
    throw new Failure(
      'No shop of `up` is running. In Kubernetes, release with `helm upgrade`: see docs/guide/judge-a-release.md.',
    );
  if (run.phase !== 'ready' || run.acts === undefined)
    throw new Failure(`The shop is ${run.phase}. It takes a release only when it is ready.`);
  const launcher = new LauncherClient(run.acts.port, readFileSync(state.adminTokenPath, 'utf8').trim());
  const reply = await launcher.release(request);
  if (options.json) return printJson(reply);
  const rows = reply.instances.map((one) => [one.name, describeVersion(one)]);
  const lines = [
    ...reply.notices.map((notice) => `! ${notice}`),
    ...alignColumns([['name', 'version'], ...rows]),
  ];
  const advice =
    request.action === 'rollback'
      ? 'A rollback does not undo what the release did to the data. `verify` checks the data.'
      : 'This lasts until the shop stops. To keep the version, pass its values to the next `up`.';
  process.stdout.write(`${lines.join('\n')}\n\n${advice}\n`);
}
