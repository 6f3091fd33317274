import type { Command } from 'commander';

import { inspectRemoteShop, type InspectedProcess } from '#client/inspect-remote-shop.js';
import { describeVersion } from '#contract/canaries.js';
import { busyPercent, formatCores, quotaMethodTexts, type MachineLoads } from '#contract/machines.js';
import { formatOffset } from '#input/clock-offset.js';
import { readEvolveRecord } from '#launcher/evolve/evolve-record.js';
import { restartCommand } from '#launcher/evolve/opened-data.js';
import { inspectShop, lacksActiveCoordinator, nothingRuns, type ShopStatus } from '#launcher/inspect-shop.js';
import { isAlive } from '#launcher/process-table.js';
import { findLostStateFolder, readRunRecord, type RunRecord } from '#launcher/run-record.js';
import { findStateFolder, stateArgument, type StateFolder } from '#launcher/state-folder.js';
import { findShop } from '../find-shop.js';
import { addShopOptions, printJson, type ShopOptions } from '../options.js';
import { alignColumns } from '../text-table.js';

export function addStatus(program: Command): void {
  addShopOptions(
    program
      .command('status')
      .description('show all processes with their health, memory and version; exit code 0 if all are ready'),
  ).action(status);
}

async function status(options: ShopOptions): Promise<void> {
  const ready = options.url === undefined ? await showLaunched(options) : await showRemote(options);
  process.exitCode = ready ? 0 : 1;
}

async function showLaunched({ state: path, json }: ShopOptions): Promise<boolean> {
  const state = findStateFolder(path) ?? findLostStateFolder(path);
  const recorded = state && readRunRecord(state);
  if (recorded?.trouble !== undefined) process.stderr.write(`! ${recorded.trouble}\n`);
  // The record of a shop that has stopped because of trouble remains only for that message.
  const hasStopped =
    recorded?.trouble !== undefined && ![recorded.launcher, ...recorded.processes].some(isAlive);
  const record = hasStopped ? undefined : recorded;
  const found = state && record ? await inspectShop(state, record) : nothingRuns;
  if (json) printJson(found);
  else process.stdout.write(record ? table(found, record) : 'Nothing is running.\n');
  if (state && record && !isAlive(record.launcher))
    process.stderr.write(`\n! ${adviseWithoutLauncher(state)}\n`);
  return record?.phase === 'ready' && found.processes.every(isReady) && !isLeaderless(found, record);
}

/** A process that is down is missing from the status, so the planned ones count too. */
function isLeaderless({ processes }: ShopStatus, { acts }: RunRecord): boolean {
  return lacksActiveCoordinator([...processes, ...(acts?.targets ?? [])]);
}

function adviseWithoutLauncher(state: StateFolder): string {
  const { run } = readEvolveRecord(state);
  return run?.restart === undefined
    ? `The launcher has ended, so no process is restarted. To start the shop again:\n  ${restartCommand(state)}`
    : `The launcher has ended during \`evolve\`. To continue:\n  npx tristate evolve${stateArgument(state.path)} --to ${run.to}`;
}

/** Process ids and memory are known on the machine of the shop only. */
async function showRemote(options: ShopOptions): Promise<boolean> {
  const { url, control } = await findShop(options);
  const processes = await inspectRemoteShop(control);
  if (options.json) {
    const unknown = { pid: null, port: null, memoryBytes: null };
    const listed = processes.map((inspected) => ({ ...inspected, ...unknown }));
    printJson({ stage: null, url, processes: listed, totalMemoryBytes: null });
  } else {
    // The address of a tunnel into a cluster ends with this command.
    const place = options.release === undefined ? `at ${url}` : `${options.release.address} in Kubernetes`;
    process.stdout.write(`${describeRemote(place, processes)}\n`);
  }
  return processes.every(isReady);
}

function isReady({ state }: { readonly state: string }): boolean {
  return state === 'ready';
}

function describeRemote(place: string, processes: readonly InspectedProcess[]): string {
  if (processes.length === 0)
    return `The shop ${place} responds. At its stage, processes send no heartbeats, so their health is unknown.`;
  const rows = processes.map((one) => [one.name, one.kind, one.state, describeVersion(one), one.role ?? '']);
  return `Shop ${place}\n\n${alignColumns([['name', 'kind', 'state', 'version', ''], ...rows]).join('\n')}`;
}

function table(shop: ShopStatus, record: RunRecord): string {
  const { processes, totalMemoryBytes, machines } = shop;
  const { stage, url, phase, launcher } = record;
  const rows = processes.map(
    ({ name, kind, pid, port, grpcPort, state, memoryBytes, role, clockOffsetMs = 0, ...release }) => [
      name,
      kind,
      String(pid),
      port === null ? '' : String(port),
      state,
      megabytes(memoryBytes),
      describeVersion(release),
      [
        grpcPort === undefined ? [] : `gRPC port ${grpcPort}`,
        role ?? [],
        clockOffsetMs === 0 ? [] : `clock ${formatOffset(clockOffsetMs)}`,
      ]
        .flat()
        .join(', '),
    ],
  );
  const lines = [
    ['name', 'kind', 'pid', 'port', 'state', 'memory', 'version', ''],
    ...rows,
    ['', '', '', '', 'sum', megabytes(totalMemoryBytes)],
  ];
  const ofShop = phase === 'ready' && isLeaderless(shop, record) ? 'no coordinator is active' : phase;
  const health = isAlive(launcher) ? ofShop : 'without its launcher';
  return `Stage ${stage} at ${url}, ${health}\n\n${alignColumns(lines).join('\n')}\n${machines ? machineTable(machines) : ''}`;
}

const gaugeColumns = 20;

function machineTable({ method, loads }: MachineLoads): string {
  const rows = loads.map((load) => {
    const percent = busyPercent(load);
    const gauge = '█'.repeat(Math.round((percent * gaugeColumns) / 100)).padEnd(gaugeColumns, '·');
    return [
      load.processes.toSorted().join(' + '),
      formatCores(load.cores),
      `${gauge} ${String(percent).padStart(3)} %`,
    ];
  });
  const lines = alignColumns([['machine', 'CPU', 'busy in the last second'], ...rows]);
  return `\n${lines.join('\n')}\n\nThe machines are limited by ${quotaMethodTexts[method]}.\n`;
}

function megabytes(bytes: number): string {
  return `${(bytes / 1024 / 1024).toFixed(1)} MiB`;
}
