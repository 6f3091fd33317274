import { setTimeout as delay } from 'node:timers/promises';
import { InvalidArgumentError, Option, type Command } from 'commander';
import { Failure } from '#client/failure.js';
import {
  clockOffsetRange,
  isClockOffset,
  othersOf,
  type ListedDisturbance,
} from '#contract/faults/disturbance.js';
import { describeDisturbance } from '#contract/faults/describe-disturbance.js';
import { formatOffset, parseOffset } from '#input/clock-offset.js';
import { plainName } from '#input/names.js';
import { Cleanup, withCleanup } from '#shop-access/cleanup.js';
import { explainUnclearRole } from '#shop-access/database-roles.js';
import {
  disturbanceLimits,
  isRole,
  roles,
  undoOf,
  type Disturbance,
  type Verb,
} from '#shop-access/disturbance.js';
import type { LabHost } from '#shop-access/lab-host.js';
import { openLocalProcesses, openRemoteHost } from '#shop-access/open-host.js';
import { findShop } from '../find-shop.js';
import { openHost } from '../open-host.js';
import { addShopOptions, duration, percent, printJson, type ShopOptions } from '../options.js';
import { alignColumns } from '#rendering/text-table.js';
import { tellIfSlow } from '../status-line.js';

interface ActionOptions extends ShopOptions {
  /** Seconds. */
  readonly for?: number;
  /** The same for `pause`. */
  readonly seconds?: number;
  /** Milliseconds. */
  readonly by?: number;
  readonly percent?: number;
  readonly from?: readonly string[];
}

const readSeconds = duration(0.1, disturbanceLimits.maxForMs / 1_000, 's');
const defaultSeconds = 30;

const doneTexts: Readonly<Record<Verb | 'undrain', string>> = {
  kill: 'killed',
  restart: 'restarted',
  pause: 'paused',
  drain: 'drained',
  undrain: 'gets requests again',
  cut: 'cut off',
  slow: 'slow',
  fail: 'failing',
  delay: 'network delayed',
  partition: 'separated from the other processes',
  clock: 'clock shifted',
};

const forOption = (text: string): Option => new Option('--for <duration>', text).argParser(readSeconds);
const limitOption = (): Option => forOption('time after which the fault ends').default(defaultSeconds);
const byOption = (text: string): Option =>
  new Option('--by <duration>', text).argParser(duration(1, disturbanceLimits.maxByMs)).default(200);
const shareOption = (): Option =>
  new Option('--percent <number>', 'share of the requests').argParser(percent(1, 100)).default(100);

export function addProcess(program: Command): void {
  const group = program
    .command('process')
    .description('kill, pause, slow down or cut off processes of the running shop, or shift their clocks')
    .addHelpText(
      'after',
      `\nA name can be a role: ${roles.join(', ')}.\n` +
        'With postgres.layout=separate, name the cluster: account-primary, inventory-replica, coordinator-primary.',
    );
  const add = (name: string, description: string, ...options: Option[]): Command => {
    const command = group.command(name).description(description);
    command.argument('<name>', 'process or role, for example inventory-2 or primary', plainName);
    for (const option of options) command.addOption(option);
    return addShopOptions(command).action((target: string, given: ActionOptions) => act(name, target, given));
  };
  const seconds = new Option('--seconds <number>', 'duration of the pause').argParser(readSeconds).default(5);

  add(
    'kill',
    'kill a process at once; the launcher, compose or Kubernetes starts it again',
    forOption('keep it down for this time; only on this machine'),
  );
  add('restart', 'ask a process to end, and wait until its successor is ready');
  add(
    'pause',
    'stop a process without closing its connections, and continue it later',
    seconds,
    forOption('the same as --seconds'),
  );
  add(
    'slow',
    'let requests to a process wait, while its probes stay healthy',
    byOption('time that a request waits, in ms'),
    shareOption(),
    limitOption(),
  );
  add(
    'fail',
    'reject requests to a process before any effect, while its probes stay healthy',
    shareOption(),
    limitOption(),
  );
  add(
    'delay',
    'delay all that a process sends, or some of its links; needs `up --network-faults`',
    byOption('the time that each round trip gains, in ms'),
    new Option('--from <names>', 'delay only the links to these processes or roles').argParser(readNames),
    limitOption(),
  );
  add(
    'cut',
    'cut a process off from the network, or from some others; needs `up --network-faults`',
    new Option('--from <names>', 'break only the links to these processes or roles').argParser(readNames),
    limitOption(),
  );
  addPartition(group);
  add(
    'clock',
    'shift the wall clock of a service or a PostgreSQL server; needs `up --clock-faults`',
    offsetOption(),
    limitOption(),
  );
  add(
    'drain',
    'send no more requests to a process',
    forOption('time after which the drain ends; required below stage 10'),
  );
  add('undrain', 'send requests to a drained process again');
  addListAndHeal(group);
}

function addListAndHeal(group: Command): void {
  addShopOptions(
    group.command('list').description('list the processes with their verbs and active faults'),
  ).action(list);
  const healing = group.command('heal').description('end the faults of one process, or of all');
  addShopOptions(healing.argument('[name]', 'process or role', plainName)).action(heal);
}

function addPartition(group: Command): void {
  const command = group
    .command('partition')
    .description(
      'separate a group from the other processes, while customers reach both sides; needs `up --network-faults`',
    )
    .argument('<names...>', 'processes or roles, for example primary monolith-1', readNames)
    .addOption(limitOption());
  addShopOptions(command).action(partition);
}

function offsetOption(): Option {
  const read = (text: string): number => {
    const ms = parseOffset(text);
    if (ms === undefined || !isClockOffset(ms)) throw new InvalidArgumentError(`Enter ${clockOffsetRange}.`);
    return ms;
  };
  return new Option('--by <offset>', 'for example -30s or +8h').argParser(read).makeOptionMandatory();
}

/** Names may be separated by commas, or repeated. */
function readNames(text: string, earlier: readonly string[] = []): string[] {
  const names = text.split(',').filter((name) => name.trim() !== '');
  if (names.length === 0) throw new InvalidArgumentError('Enter the name of a process or a role.');
  return [...earlier, ...names.map(plainName)];
}

/** Nothing runs the cleanup of this host, so that a fault outlasts the command. */
async function open(options: ShopOptions): Promise<LabHost> {
  const cleanup = new Cleanup();
  if (options.url !== undefined) return openHost(options, cleanup);
  const shop = await findShop(options);
  // The processes may have outlived their launcher.
  return openLocalProcesses(options.state, cleanup) ?? openRemoteHost(shop, cleanup);
}

async function resolveName(host: LabHost, given: string): Promise<string> {
  const targets = await host.listTargets();
  const known = targets.map(({ name }) => name);
  if (!isRole(given) || known.includes(given)) return given;
  const unclear = explainUnclearRole(given, targets);
  if (unclear !== undefined)
    throw new Failure(`No server was chosen: ${unclear}.`, { code: 'unknown-process' });
  const name = await host.findRole(given);
  if (name === undefined) throw new Failure(`No process of the shop has the role ${given} now.`);
  return name;
}

async function resolveNames(host: LabHost, given: readonly string[]): Promise<string[]> {
  return [...new Set(await Promise.all(given.map((one) => resolveName(host, one))))];
}

async function partition(given: readonly string[], options: ActionOptions): Promise<void> {
  const host = await open(options);
  const names = await resolveNames(host, given);
  const [name = '', ...others] = names;
  const seconds = options.for ?? defaultSeconds;
  const forMs = Math.round(seconds * 1_000);
  await host.disturb(name, { verb: 'partition', forMs, with: others });
  if (options.json === true) printJson({ names, act: 'partition', forMs });
  else process.stdout.write(`${names.join(', ')}: ${doneTexts.partition} for ${seconds} s\n`);
}

async function shiftClock(host: LabHost, name: string, options: ActionOptions): Promise<void> {
  const { by: byMs = 0, for: seconds = defaultSeconds } = options;
  const forMs = Math.round(seconds * 1_000);
  const { offsetMs } = await host.disturb(name, { verb: 'clock', forMs, byMs });
  if (options.json === true)
    return printJson({ name, act: 'clock', forMs, byMs, offsetMs: offsetMs ?? null });
  const report =
    offsetMs === undefined ? 'it has not reported this offset yet' : `it reports ${formatOffset(offsetMs)}`;
  process.stdout.write(`${name}: ${doneTexts.clock} by ${formatOffset(byMs)} for ${seconds} s; ${report}\n`);
}

async function act(verb: string, given: string, options: ActionOptions): Promise<void> {
  const host = await open(options);
  const name = await resolveName(host, given);
  if (verb === 'clock') return shiftClock(host, name, options);
  const seconds = options.for ?? options.seconds;
  const from = options.from && (await resolveNames(host, options.from));
  const fields = {
    ...(from !== undefined && { from }),
    ...(seconds !== undefined && { forMs: Math.round(seconds * 1_000) }),
    ...(options.by !== undefined && { byMs: options.by }),
    ...(options.percent !== undefined && { share: options.percent / 100 }),
  };
  if (verb === 'undrain' || (verb === 'drain' && seconds === undefined)) await setDrain(host, verb, name);
  else await disturb(host, name, { verb, ...fields } as Disturbance);
  if (options.json === true) return printJson({ name: isRole(given) ? name : given, act: verb, ...fields });
  const time = seconds === undefined || verb === 'pause' ? '' : ` for ${seconds} s`;
  const by = options.by === undefined ? '' : ` by ${options.by} ms`;
  const share = options.percent === undefined ? '' : `, ${options.percent}% of its requests`;
  const done = verb === 'kill' && time !== '' ? 'killed, and down' : doneTexts[verb as Verb];
  const links = from === undefined ? '' : ` from ${from.join(', ')}`;
  process.stdout.write(`${name}: ${done}${links}${by}${time}${share}\n`);
}

async function disturb(host: LabHost, name: string, disturbance: Disturbance): Promise<void> {
  const target = (await host.listTargets()).find((one) => one.name === name);
  const active = await host.disturb(name, disturbance);
  const { verb } = disturbance;
  if (verb === 'restart' || (verb === 'kill' && disturbance.forMs === undefined)) {
    if (!(await active.end()).acted) throw new Failure(`${name} is down.`);
  } else if (verb === 'pause' && target?.kind !== 'service') {
    // The command waits for the end of a server's pause, and Ctrl-C ends it earlier.
    await withCleanup(async (cleanup) => {
      cleanup.defer(undoOf(active));
      await tellIfSlow(delay(disturbance.forMs), 0, `${name} is paused; waiting for the end of the pause`);
    });
  }
}

/** Only a control plane has drains without a time limit. */
async function setDrain({ control }: LabHost, verb: 'drain' | 'undrain', name: string): Promise<void> {
  try {
    await control.members[verb](name);
  } catch (error) {
    if (!(error instanceof Failure && error.code === 'no-members-here')) throw error;
    const advice = `Use \`process drain ${name} --for 30s\`, and \`process heal ${name}\` to end it earlier.`;
    throw new Failure(`${error.message}. ${advice}`, { code: error.code });
  }
}

async function list(options: ShopOptions): Promise<void> {
  const host = await open(options);
  const [targets, active] = await Promise.all([host.listTargets(), host.listDisturbances()]);
  const processes = targets
    .map((target) => ({ ...target, faults: active.filter((one) => sideOf(one).includes(target.name)) }))
    .toSorted((a, b) => a.name.localeCompare(b.name));
  if (options.json === true) return printJson({ processes });
  const rows = processes.map(({ name, verbs, faults }) => [
    name,
    verbs.join(' '),
    faults.map((one) => `${describeFault(one)} (${Math.ceil(one.leftMs / 1_000)} s left)`).join(', '),
  ]);
  process.stdout.write(`${alignColumns([['process', 'verbs', 'active faults'], ...rows]).join('\n')}\n`);
}

/** The processes that a disturbance acts on. */
function sideOf(one: ListedDisturbance): string[] {
  return [one.name, ...(one.verb === 'partition' ? othersOf(one) : [])];
}

function describeFault(one: ListedDisturbance): string {
  return one.verb === 'partition' ? `partition of ${sideOf(one).join(' + ')}` : describeDisturbance(one);
}

async function heal(given: string | undefined, options: ShopOptions): Promise<void> {
  const host = await open(options);
  const name = given === undefined ? undefined : await resolveName(host, given);
  const names = (await host.listTargets()).map((target) => target.name);
  if (name !== undefined && !names.includes(name))
    throw new Failure(`The shop has no process ${name}. Its processes are ${names.join(', ')}.`);
  await host.heal(name);
  if (options.json === true) printJson({ name, act: 'heal' });
  else process.stdout.write(`${name ?? 'all processes'}: healed\n`);
}
