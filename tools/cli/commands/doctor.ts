import type { Command } from 'commander';

import { chartFolder } from '#launcher/repository.js';
import { shopValues } from '#launcher/servers/shop-values.js';
import { readOwnValues, type ValuesOptions } from '#launcher/plan/values/own-values.js';
import { readSchema } from '#launcher/plan/values/schema.js';
import type { Check } from '#doctor/check.js';
import { checkCluster } from '#doctor/cluster-checks.js';
import { checkMachine } from '#doctor/machine-checks.js';
import {
  allOptions,
  jsonOption,
  printJson,
  stateOption,
  wholeNumber,
  type CommonOptions,
} from '../options.js';
import { addValuesOptions } from '../values-options.js';

interface DoctorOptions extends CommonOptions, ValuesOptions {
  readonly stage?: number;
  readonly port: number;
  readonly kube?: string | true;
}

export function addDoctor(program: Command): void {
  const doctorCommand = program
    .command('doctor')
    .description(
      'check whether the shop can start here, and print a fix for each problem; exit code 1 if a check fails',
    )
    .option('--port <port>', 'port that the load balancer will use', wholeNumber(1, 65535), 8080)
    .option(
      '--kube [release]',
      "also check that the cluster of kubectl's context has room for the chart; the pods of this release, or of any shop, count as room",
    )
    .option(
      '--stage <number>',
      'stage that you will start, or with --kube install (default: 10)',
      wholeNumber(1, 10),
    );
  addValuesOptions(doctorCommand, 'the stage')
    .addOption(stateOption())
    .addOption(jsonOption())
    .action((_: unknown, command: Command) => doctor(allOptions<DoctorOptions>(command)));
}

async function doctor(options: DoctorOptions): Promise<void> {
  const { state, port, stage, kube, json } = options;
  const choice = { stage, own: await readOwnValues(options, readSchema(chartFolder)) };
  // With --kube, the given values describe a Helm release that may not be able to run on one machine. The local machine
  // is then checked with the default values.
  const checks = await checkMachine(state, port, shopValues(kube === undefined ? choice : {}).values);
  if (kube !== undefined) checks.push(...(await checkCluster(kube === true ? undefined : kube, choice)));
  const failures = count(checks, 'failed');
  if (json) printJson({ ok: failures === 0, checks });
  else process.stdout.write(`${describeChecks(checks)}\n\n${verdictOf(checks)}\n`);
  process.exitCode = failures === 0 ? 0 : 1;
}

const count = (checks: readonly Check[], status: Check['status']): number =>
  checks.filter((check) => check.status === status).length;

function verdictOf(checks: readonly Check[]): string {
  const [failures, warnings] = [count(checks, 'failed'), count(checks, 'warning')];
  if (failures > 0) return `${failures} of ${checks.length} checks failed.`;
  if (warnings > 0)
    return `No check failed, but ${warnings} of ${checks.length} gave a warning, marked with ! above.`;
  return 'The shop has what it needs.';
}

const signs = { ok: '✓', warning: '!', failed: '✗' };

function describeChecks(checks: readonly Check[]): string {
  const width = Math.max(...checks.map(({ name }) => name.length));
  const describe = (check: Check): string => {
    const lines = [...check.found.split('\n'), ...(check.status === 'ok' ? [] : [`fix: ${check.fix}`])];
    return `${signs[check.status]} ${check.name.padEnd(width)}  ${lines.join(`\n${' '.repeat(width + 4)}`)}`;
  };
  return checks.map(describe).join('\n');
}
