import { readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { InvalidArgumentError, Option, type Command } from 'commander';

import { Failure } from '#client/failure.js';
import { LauncherClient } from '#client/launcher-client.js';
import { waitFor } from '#client/wait-for.js';
import {
  evolveFaultActions,
  evolveRequestSchema,
  type DeleteOldReply,
  type EvolveReply,
  type EvolveRequest,
  type EvolveRun,
} from '#contract/evolve.js';
import { startDetached } from '#launcher/supervisor/detach.js';
import { readEvolveRecord } from '#launcher/evolve/evolve-record.js';
import { restartCommand, switchCommand } from '#launcher/evolve/opened-data.js';
import { checkBeforeRestart } from '#launcher/evolve/plan-run.js';
import { restartOptions } from '#launcher/evolve/restore-state.js';
import { chartFolder } from '#launcher/repository.js';
import { findLiveRun, ownProcessId, readRunRecord } from '#launcher/state/run-record.js';
import { findStateFolder, stateArgument, type StateFolder } from '#launcher/state/state-folder.js';
import { readOwnValues, type OwnValues, type ValuesOptions } from '#launcher/plan/values/own-values.js';
import { readSchema } from '#launcher/plan/values/schema.js';
import { evolveMethods, type EvolveMethod } from '#protocols/evolve/phases.js';
import {
  jsonOption,
  noUrlOption,
  printJson,
  stateOption,
  wholeNumber,
  type CommonOptions,
} from '../options.js';
import {
  describeDeletion,
  describeEnd,
  describePhase,
  describePlan,
  describeStep,
  describeStepEnd,
  describeWarnings,
} from '../reports/evolve-text.js';
import { clearStatus, showStatus } from '../status-line.js';
import { addValuesOptions } from '../values-options.js';

interface EvolveOptions extends CommonOptions, ValuesOptions {
  readonly to?: number;
  readonly method: EvolveMethod;
  readonly dryRun?: true;
  readonly events?: true;
  readonly deleteOld?: true;
  readonly discardOwnObjects?: true;
  readonly setAside?: string[];
  readonly fault?: EvolveRequest['fault'];
}

const pollMs = 200;
/** The connections of a killed process close just before it leaves the list of processes. */
const exitTimeoutMs = 1_000;
const stopTimeoutMs = 60_000;

export function addEvolve(program: Command): void {
  const command = program
    .command('evolve')
    .description('migrate the running shop and its data to a later stage; from stage 4 on, without downtime')
    .option('--to <stage>', 'stage to reach, one step after the other', wholeNumber(1, 10));
  addValuesOptions(command, 'the stages ahead')
    .addOption(
      new Option(
        '--method <name>',
        'stop-and-copy causes downtime during each step; unfenced loses orders, and is for experiments',
      )
        .choices(evolveMethods)
        .default('live'),
    )
    .option('--dry-run', 'check and print the plan, without changing anything')
    .option(
      '--fault <point=action>',
      `interrupt the run at a failpoint, for example evolve.fence.after=kill-primary; actions: ${evolveFaultActions.join(', ')}`,
      readFault,
    )
    .addOption(
      new Option('--delete-old', 'delete the read-only databases that earlier runs have left').conflicts([
        'to',
        'dryRun',
        'values',
        'set',
        'setString',
        'setJson',
      ]),
    )
    .option(
      '--discard-own-objects',
      'with --delete-old: also delete the tables, indexes and views that you have added to them',
    )
    .addOption(
      new Option(
        '--set-aside <names>',
        'rename the databases or clusters that are in the way of a step, and keep their data',
      )
        .argParser((names) => names.split(','))
        .conflicts([
          'to',
          'dryRun',
          'deleteOld',
          'discardOwnObjects',
          'values',
          'set',
          'setString',
          'setJson',
        ]),
    )
    .addOption(stateOption())
    .addOption(noUrlOption())
    .addOption(
      new Option('--events', 'print the state of the run at each change, as one line of JSON').conflicts(
        'json',
      ),
    )
    .addOption(jsonOption())
    .action(evolve);
}

async function evolve(options: EvolveOptions, command: Command): Promise<void> {
  const { to, method, dryRun, fault, json, events } = options;
  if (options.deleteOld || options.setAside) return deleteOld(options);
  if (options.discardOwnObjects) return command.error('error: --discard-own-objects needs --delete-old');
  if (to === undefined) return command.error('error: name the stage to reach, for example --to 10');
  const own = await chooseOwnValues(to, options);
  const ended = await runTo({ to, method, dryRun, fault, own, follower: ownProcessId() }, options);
  if (json) printJson(ended);
  else if (!events) print(dryRun ? describePlan(ended) : describeEnd(ended, stateArgument(options.state)));
  else if (dryRun) print([JSON.stringify(ended)]);
  process.exitCode = ended.state === 'failed' || ended.invariants?.ok === false ? 1 : 0;
}

/** Without values of its own, the command continues an interrupted run with those that the run had. */
async function chooseOwnValues(to: number, options: EvolveOptions): Promise<OwnValues | undefined> {
  const given = await readOwnValues(options, readSchema(chartFolder));
  if (given.sources.length > 0) return given;
  const state = findStateFolder(options.state);
  const run = state && readEvolveRecord(state).run;
  return run?.to === to ? run.ahead : undefined;
}

async function runTo(request: EvolveRequest, options: EvolveOptions): Promise<EvolveRun> {
  const restartMs = await restartInterrupted(options, request);
  const launcher = findLauncher(options);
  const begin = async (signal?: AbortSignal): Promise<EvolveRun> =>
    accepted(await retryWhileBusy(() => launcher.evolve({ ...request, restartMs }), signal), options);
  if (options.dryRun) return begin();
  const last = await follow(launcher, begin, options);
  const state = findStateFolder(options.state);
  const isRunning = state !== undefined && findLiveRun(state)?.phase === 'ready';
  if (state === undefined || last.state === 'done' || (last.state === 'failed' && isRunning)) return last;
  // A shop that was stopped with `down` or Ctrl-C has said so in its record, or has none.
  if (readRunRecord(state)?.phase !== 'ready') {
    // The suggested command fails while the launcher is still stopping its processes.
    await waitFor(() => findLiveRun(state) === undefined, { timeoutMs: stopTimeoutMs });
    return accepted(
      {
        refused: `The shop was stopped. No confirmed order is lost. To continue, start it, and run this command again:\n  ${restartCommand(state)}`,
      },
      options,
    );
  }
  if (await wasKilledAtSwitch(last, state)) return runTo({ ...request, fault: undefined }, options);
  const method = request.method === 'live' ? '' : ` --method ${request.method}`;
  const refused =
    'The launcher has ended, or does not respond. No confirmed order is lost. Run the command again to continue:\n' +
    `  npx tristate evolve${stateArgument(state.path)} --to ${request.to}${method}`;
  return accepted({ refused }, options);
}

/**
 * Repeats a request while the launcher refuses it temporarily, because it is validating another `evolve` request or
 * deleting databases. Stops repeating when `signal` is aborted.
 */
async function retryWhileBusy<Reply extends EvolveReply | DeleteOldReply>(
  send: () => Promise<Reply>,
  signal?: AbortSignal,
): Promise<Reply> {
  for (let isFirst = true; ; isFirst = false) {
    const reply = await send();
    if (!('refused' in reply) || reply.isTemporary !== true || signal?.aborted === true) return reply;
    if (isFirst) process.stderr.write(`! ${reply.refused} Waiting for its end.\n`);
    await delay(pollMs);
  }
}

/**
 * True if the launcher was killed after the switch had begun, and before nginx was reloaded. The old databases are then
 * read-only, and the new processes get no requests. Only a launcher can fix that, so the command restarts the shop
 * itself.
 */
async function wasKilledAtSwitch({ steps }: EvolveRun, state: StateFolder): Promise<boolean> {
  const step = readEvolveRecord(state).run?.step;
  if (step?.isSwitched !== true && step?.isSwitching !== true) return false;
  const phases = steps.find(({ to }) => to === step.to)?.phases ?? [];
  if (phases.some(({ name, state: reached }) => name === 'open' && reached === 'done')) return false;
  return (await waitFor(() => findLiveRun(state) === undefined, { timeoutMs: exitTimeoutMs })) === true;
}

async function deleteOld(options: EvolveOptions): Promise<void> {
  await restartInterrupted(options);
  const launcher = findLauncher(options);
  const reply = await retryWhileBusy(() =>
    launcher.deleteOldDatabases(options.discardOwnObjects, options.setAside),
  );
  if ('refused' in reply) throw new Failure(reply.refused);
  if (options.json) printJson(reply);
  else print(describeDeletion(reply));
}

/**
 * Starts the shop again if it has ended during an earlier run.
 * @returns the time for which the shop was closed; undefined if it was not started
 */
async function restartInterrupted(
  { state: path, dryRun, json, events }: EvolveOptions,
  request?: EvolveRequest,
): Promise<number | undefined> {
  const state = findStateFolder(path);
  if (state === undefined || dryRun || findLiveRun(state) !== undefined) return undefined;
  const restart = restartOptions(state);
  if (restart === undefined) return undefined;
  checkBeforeRestart(restart, request);
  process.stderr.write(
    '! The launcher has ended in the middle of a run. The shop starts again, in the background, and is down meanwhile.\n',
  );
  const beganAtMs = performance.now();
  await startDetached({ ...restart, ...((json ?? events) && { json: true }) });
  return Math.round(performance.now() - beganAtMs);
}

function findLauncher({ state: path }: EvolveOptions): LauncherClient {
  const state = findStateFolder(path);
  if (state === undefined)
    throw new Failure(
      `Nothing is running. Start a shop to migrate:\n  npx tristate up${stateArgument(path)} --stage 1 --detach`,
    );
  const run = findLiveRun(state);
  if (run === undefined)
    throw new Failure(`Nothing is running. Start the stage that has your data:\n  ${restartCommand(state)}`);
  if (run.phase !== 'ready' || run.acts === undefined)
    throw new Failure(
      `The shop is ${run.phase}. It evolves only when it is ready. Wait for that, or restart it:\n  ${stopAndStartCommand(state)}`,
    );
  return new LauncherClient(run.acts.port, readFileSync(state.adminTokenPath, 'utf8').trim());
}

/**
 * Returns the command that stops the shop and starts it again. The launcher records the options of `up` only at the
 * end of a start. During the first start of a stage, the command is built from the stage and the port in the run record.
 */
function stopAndStartCommand(state: StateFolder): string {
  const run = readRunRecord(state);
  const recorded = readEvolveRecord(state).data?.find(({ stage }) => stage === run?.stage);
  const port = new URL(run?.url ?? 'http://localhost').port;
  return switchCommand(
    state,
    recorded ?? { upOptions: `--stage ${run?.stage ?? 1}${port && ` --port ${port}`} --detach` },
  );
}

function accepted(reply: EvolveReply, { events }: EvolveOptions): EvolveRun {
  if (!('refused' in reply)) return reply;
  if (events) print([JSON.stringify(reply)]);
  throw new Failure(reply.refused);
}

/** @returns the last state seen, which is `running` if the launcher has stopped responding */
async function follow(
  launcher: LauncherClient,
  begin: (signal: AbortSignal) => Promise<EvolveRun>,
  options: EvolveOptions,
): Promise<EvolveRun> {
  const cancelling = new AbortController();
  const beginning = begin(cancelling.signal);
  const cancel = (): void => {
    process.stderr.write('\n! Cancelling: the current step is undone, or completed if it has switched.\n');
    cancelling.abort();
    // A signal during the checks must not leave a run behind that begins after them.
    beginning.then(() => launcher.cancelEvolve()).catch(() => undefined);
  };
  process.once('SIGINT', cancel).once('SIGTERM', cancel);
  const show = options.events
    ? eventPrinter()
    : progressPrinter(options.json ? process.stderr : process.stdout);
  try {
    let run = await beginning;
    for (show(run); run.state === 'running'; show(run)) {
      await delay(pollMs);
      const reply = await launcher.readEvolve().catch(() => undefined);
      if (reply === undefined) break;
      run = accepted(reply, options);
    }
    return run;
  } finally {
    clearStatus();
    process.off('SIGINT', cancel).off('SIGTERM', cancel);
  }
}

function eventPrinter(): (run: EvolveRun) => void {
  let shown = '';
  return (run) => {
    const text = JSON.stringify({ ...run, durationMs: 0 });
    if (text !== shown) print([JSON.stringify(run)]);
    shown = text;
  };
}

/** Prints each phase once, when it has ended. A terminal also shows the progress of the current one. */
function progressPrinter(stream: NodeJS.WriteStream): (run: EvolveRun) => void {
  const shown = new Set<string>();
  const once = (key: string, lines: readonly string[]): void => {
    if (!shown.has(key)) stream.write(`${lines.join('\n')}\n`);
    shown.add(key);
  };
  return (run) => {
    const { state, steps } = run;
    const warnings = describeWarnings(run);
    clearStatus();
    if (warnings.length > 0) once('warnings', warnings);
    for (const step of steps.filter(({ phases }) => phases[0]?.state !== 'waiting')) {
      once(`${step.to}`, describeStep(step));
      for (const phase of step.phases) {
        if (phase.isHeldUp === true) once(phase.detail, [`  ! ${phase.name} is ${phase.detail}`]);
        if (phase.state === 'running') return showStatus(`${phase.name}  ${phase.detail}`);
        if (phase.state === 'waiting') return;
        once(`${step.to} ${phase.name} ${phase.state}`, [describePhase(phase)]);
      }
      once(`${step.to} end`, [describeStepEnd(step), '']);
    }
    if (state === 'running') showStatus('checking the writes and the invariants');
  };
}

function readFault(text: string): EvolveRequest['fault'] {
  const [point, action] = text.split('=');
  const { data } = evolveRequestSchema.shape.fault.safeParse({ point, action });
  if (data !== undefined) return data;
  throw new InvalidArgumentError(
    `Write evolve.PHASE.before=ACTION or evolve.PHASE.after=ACTION. docs/how-it-works/evolve.md lists the phases.`,
  );
}

function print(lines: readonly string[]): void {
  process.stdout.write(`${lines.join('\n')}\n`);
}
