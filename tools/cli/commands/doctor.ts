import type { Command } from 'commander';

import type { Check } from '../doctor/check.js';
import { checkCluster } from '../doctor/cluster-checks.js';
import { checkMachine } from '../doctor/machine-checks.js';
import {
  allOptions,
  jsonOption,
  printJson,
  stateOption,
  wholeNumber,
  type CommonOptions,
} from '../options.js';

interface DoctorOptions extends CommonOptions {
  readonly port: number;
  readonly kube?: string | true;
}

export function addDoctor(program: Command): void {
  program
    .command('doctor')
    .description(
      'check whether the shop can start here, and print a fix for each problem; exit code 1 if a check fails',
    )
    .option('--port <port>', 'port that the front door will use', wholeNumber(1, 65535), 8080)
    .option(
      '--kube [release]',
      "also check that the cluster of kubectl's context has room for the chart; the pods of this release, or of any shop, count as room",
    )
    .addOption(stateOption())
    .addOption(jsonOption())
    .action((_: unknown, command: Command) => doctor(allOptions<DoctorOptions>(command)));
}

async function doctor({ state, port, kube, json }: DoctorOptions): Promise<void> {
  const checks = await checkMachine(state, port);
  if (kube !== undefined) checks.push(...(await checkCluster(kube === true ? undefined : kube)));
  const failures = checks.filter(({ status }) => status === 'failed').length;
  const verdict =
    failures === 0 ? 'The shop has what it needs.' : `${failures} of ${checks.length} checks failed.`;
  if (json) printJson({ ok: failures === 0, checks });
  else process.stdout.write(`${describeChecks(checks)}\n\n${verdict}\n`);
  process.exitCode = failures === 0 ? 0 : 1;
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
