import { readdirSync } from 'node:fs';
import type { Command } from 'commander';

import { describeAsynchronous, describeWaiting } from '#client/cluster-notices.js';
import type { Cluster } from '#client/database-client.js';
import { inspectRemoteShop, type InspectedProcess } from '#client/inspect-remote-shop.js';
import { LauncherClient } from '#client/launcher-client.js';
import { DirectProcesses } from '#client/processes-client.js';
import { readAvailability } from '#client/read-availability.js';
import { describeAvailability, withText } from '#contract/console/availability-text.js';
import type { Availability } from '#contract/console/availability.js';
import type { NodeState } from '#contract/console/pulse.js';
import { describeVersion } from '#contract/canaries.js';
import { busyPercent, formatCores, quotaMethodTexts, type MachineLoads } from '#contract/machines.js';
import { formatOffset } from '#input/clock-offset.js';
import {
  inspectShop,
  lacksActiveCoordinator,
  listMissing,
  nothingRuns,
  type ShopStatus,
} from '#launcher/shop/inspect-shop.js';
import { isAlive } from '#launcher/system/process-table.js';
import { describeInterruptedRestore } from '#launcher/state/restore-note.js';
import { findLostStateFolder, readRunRecord, type RunRecord } from '#launcher/state/run-record.js';
import {
  dataFolderOf,
  findStateFolder,
  stateArgument,
  type StateFolder,
} from '#launcher/state/state-folder.js';
import { findLaunchedShop, findShop } from '../find-shop.js';
import { addShopOptions, printJson, type ShopOptions } from '../options.js';
import { alignColumns } from '#rendering/text-table.js';
import { withState } from '../suggested-state.js';

type FoundProcess = ShopStatus['processes'][number];
type MissingProcess = Omit<FoundProcess, 'pid' | 'state'> & { readonly pid: null; readonly state: 'down' };
type PlannedShop = Omit<ShopStatus, 'processes'> & {
  readonly processes: readonly (FoundProcess | MissingProcess)[];
};

export function addStatus(program: Command): void {
  addShopOptions(
    program
      .command('status')
      .description(
        'show all planned processes with their health, memory and version; exit code 0 if all run and are ready',
      ),
  ).action(status);
}

async function status(options: ShopOptions): Promise<void> {
  // A user may lack the right to look into the servers' folders or pods.
  const space = describeFormerData(options).catch(() => undefined);
  const ready = options.url === undefined ? await showLaunched(options) : await showRemote(options);
  const text = await space;
  if (text !== undefined) process.stdout.write(`${text}\n`);
  process.exitCode = ready ? 0 : 1;
}

/** Names the space that the sets of `aside` take. Undefined without sets, and for a shop of `--url`. */
async function describeFormerData({
  state: path,
  url,
  release,
  json,
}: ShopOptions): Promise<string | undefined> {
  if (json) return undefined;
  // Loading the code of backups and starting its shell would slow down each `status`, and most shops have no sets.
  const load = () => import('../reports/aside-space.js');
  if (release !== undefined) return (await load()).describeSetsOfRelease(release);
  const state = url === undefined ? findStateFolder(path) : undefined;
  if (state === undefined || !readdirSync(dataFolderOf(state)).some((name) => name.includes('aside-')))
    return undefined;
  return (await load()).describeSetsOfFolder(state, path);
}

/** Prints what endangers or stops the writes. A shop whose database failover does not respond gets no notice. */
function showClusterNotices(clusters: readonly Cluster[] | undefined = [], options: ShopOptions): void {
  for (const notice of [...clusters.flatMap(describeWaiting), ...describeAsynchronous(clusters)])
    process.stderr.write(`! ${withState(notice, options)}\n`);
}

/** The sentence follows the locale of the terminal, as the console follows the language of the browser. */
function tellCustomers(availability: Availability): string {
  return `\n${describeAvailability(availability, navigator.language.startsWith('zh') ? 'zh' : 'en')}\n`;
}

function customersAsJson(availability: Availability): object {
  const { orders, pages, logIns, causes, text } = withText(availability);
  const listed = causes.map(({ code, parts }) => ({ code, parts: parts.map(({ name }) => name) }));
  return {
    orders,
    pages,
    logIns,
    causes: [...new Map(listed.map((cause) => [JSON.stringify(cause), cause])).values()],
    text,
  };
}

/** Asks the processes at their own addresses, which works also while nginx is down. */
function readLaunched(
  { acts }: RunRecord,
  { processes }: PlannedShop,
  adminToken: string,
  clusters: Promise<Cluster[] | undefined>,
): Promise<Availability> {
  const services = (acts?.targets ?? [])
    .filter(({ kind }) => kind === 'service')
    .map(({ name, service, port }) => ({ name, service, httpAddress: `127.0.0.1:${port}` }));
  const stateOf = (name: string): string | undefined => processes.find((one) => one.name === name)?.state;
  const absenceOf = (name: string): NodeState => (stateOf(name) === 'unready' ? 'silent' : 'down');
  const nginx = stateOf('nginx') === 'ready' ? 'responding' : absenceOf('nginx');
  return readAvailability({
    processes: new DirectProcesses(services, adminToken),
    clusters,
    nginx: stateOf('nginx') === undefined ? undefined : nginx,
    absenceOf,
    launcher: acts && new LauncherClient(acts.port, adminToken),
  });
}

async function showLaunched(options: ShopOptions): Promise<boolean> {
  const { state: path, json } = options;
  const state = findStateFolder(path) ?? findLostStateFolder(path);
  const recorded = state && readRunRecord(state);
  if (recorded?.trouble !== undefined) process.stderr.write(`! ${recorded.trouble}\n`);
  const interruption = state && describeInterruptedRestore(state);
  if (interruption !== undefined) process.stderr.write(`! ${interruption}\n`);
  // The record of a shop that has stopped because of trouble remains only for that message.
  const hasStopped =
    recorded?.trouble !== undefined && ![recorded.launcher, ...recorded.processes].some(isAlive);
  const record = hasStopped ? undefined : recorded;
  const found = state && record ? await inspectShop(state, record) : nothingRuns;
  const missing = (record ? listMissing(record) : []).map(({ name, kind, port }): MissingProcess => ({
    name,
    kind,
    pid: null,
    port,
    state: 'down',
    memoryBytes: 0,
  }));
  const shop = { ...found, processes: [...found.processes, ...missing] };
  const isServing = record?.phase === 'ready' && record.trouble === undefined && isAlive(record.launcher);
  const launched = state && isServing ? findLaunchedShop(state.path) : undefined;
  const clusters = Promise.resolve(launched?.control.database.pollAll());
  if (!json) process.stdout.write(record ? table(shop, record) : 'Nothing is running.\n');
  const availability =
    launched && record && (await readLaunched(record, shop, launched.adminToken, clusters));
  if (json) printJson({ ...shop, ...(availability && { customers: customersAsJson(availability) }) });
  else if (availability) process.stdout.write(tellCustomers(availability));
  if (state && record && !isAlive(record.launcher))
    process.stderr.write(`\n! ${await adviseWithoutLauncher(state)}\n`);
  showClusterNotices(await clusters, options);
  return record?.phase === 'ready' && shop.processes.every(isReady);
}

async function adviseWithoutLauncher(state: StateFolder): Promise<string> {
  const { readEvolveRecord } = await import('#launcher/evolve/evolve-record.js');
  const { restartCommand } = await import('#launcher/evolve/opened-data.js');
  const { run } = readEvolveRecord(state);
  return run?.restart === undefined
    ? `The launcher has ended, so no process is restarted. To start the shop again:\n  ${restartCommand(state)}`
    : `The launcher has ended during \`evolve\`. To continue:\n  npx tristate evolve${stateArgument(state.path)} --to ${run.to}`;
}

/** Process ids and memory are known on the machine of the shop only. */
async function showRemote(options: ShopOptions): Promise<boolean> {
  const { url, control } = await findShop(options);
  const clusters = control.database.pollAll();
  // The list of the processes comes through the front door, and does not tell a crash from silence.
  const reading = readAvailability({
    processes: control.processes,
    clusters,
    nginx: 'responding',
    absenceOf: () => 'unreachable',
  });
  const processes = await inspectRemoteShop(control).catch(async (error: unknown) => {
    if (!options.json) process.stdout.write(tellCustomers(await reading).trimStart());
    throw error;
  });
  const availability = await reading;
  const shortWorkloads = options.release?.shortWorkloads ?? [];
  if (options.json) {
    const unknown = { pid: null, port: null, memoryBytes: null };
    const listed = processes.map((inspected) => ({ ...inspected, ...unknown }));
    const customers = customersAsJson(availability);
    printJson({ stage: null, url, processes: listed, totalMemoryBytes: null, customers });
  } else {
    // The address of a tunnel into a cluster ends with this command.
    const place = options.release === undefined ? `at ${url}` : `${options.release.address} in Kubernetes`;
    process.stdout.write(`${describeRemote(place, processes)}\n${tellCustomers(availability)}`);
  }
  for (const { name, ready, wanted } of shortWorkloads)
    process.stderr.write(`! ${name} has ${ready} of ${wanted} pods ready.\n`);
  showClusterNotices(await clusters, options);
  return processes.every(isReady) && shortWorkloads.length === 0;
}

function isReady({ state }: { readonly state: string }): boolean {
  return state === 'ready';
}

/** Returns a clause for each state other than `ready`, such as `down: order-2, redis`. */
function listUnready(processes: readonly { readonly name: string; readonly state: string }[]): string[] {
  const unready = processes.filter((one) => !isReady(one));
  return [...new Set(unready.map(({ state }) => state))].map(
    (state) => `${state}: ${unready.flatMap((one) => (one.state === state ? one.name : [])).join(', ')}`,
  );
}

function describeRemote(place: string, processes: readonly InspectedProcess[]): string {
  if (processes.length === 0)
    return `The shop ${place} responds, but lists no processes, so their health is unknown.`;
  const rows = processes.map((one) => [one.name, one.kind, one.state, describeVersion(one), one.role ?? '']);
  const health = listUnready(processes).join('; ') || 'ready';
  return `Shop ${place}, ${health}\n\n${alignColumns([['name', 'kind', 'state', 'version', ''], ...rows]).join('\n')}`;
}

function table({ processes, totalMemoryBytes, machines }: PlannedShop, record: RunRecord): string {
  const { stage, url, phase, launcher } = record;
  const rows = processes.map(
    ({ name, kind, pid, port, grpcPort, state, memoryBytes, role, clockOffsetMs = 0, ...release }) => [
      name,
      kind,
      String(pid ?? ''),
      port === null ? '' : String(port),
      state,
      pid === null ? '' : megabytes(memoryBytes),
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
  const troubles = [
    ...(lacksActiveCoordinator(processes) ? ['no coordinator is active'] : []),
    ...listUnready(processes),
  ];
  const ofShop = phase === 'ready' && troubles.length > 0 ? troubles.join('; ') : phase;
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
