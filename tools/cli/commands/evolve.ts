import { readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { InvalidArgumentError, Option, type Command } from 'commander';

import { Failure } from '#client/failure.js';
import { LauncherClient } from '#client/launcher-client.js';
import { waitFor } from '#client/wait-for.js';
import {
  evolveFaultActions,
  evolveRequestSchema,
  type EvolveReply,
  type EvolveRequest,
  type EvolveRun,
} from '#contract/evolve.js';
import { startDetached } from '#launcher/detach.js';
import { readEvolveRecord } from '#launcher/evolve/evolve-record.js';
import { findLiveRun, ownProcessId, readRunRecord } from '#launcher/run-record.js';
import { findStateFolder, stateArgument } from '#launcher/state-folder.js';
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
  describeEnd,
  describePhase,
  describePlan,
  describeStep,
  describeStepEnd,
} from '../reports/evolve-text.js';
import { clearStatus, showStatus } from '../status-line.js';

interface EvolveOptions extends CommonOptions {
  readonly to?: number;
  readonly method: EvolveMethod;
  readonly dryRun?: true;
  readonly events?: true;
  readonly deleteOld?: true;
  readonly fault?: EvolveRequest['fault'];
}

const pollMs = 200;
/** The connections of a killed process close just before it leaves the list of processes. */
const exitTimeoutMs = 1_000;

export function addEvolve(program: Command): void {
  program
    .command('evolve')
    .description('take the running shop to a later stage, with all its data; from stage 4 on, it stays open')
    .option('--to <stage>', 'stage to reach, one step after the other', wholeNumber(1, 10))
    .addOption(
      new Option(
        '--method <name>',
        'stop-and-copy closes the shop during each step; unfenced loses orders, and is for experiments',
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
  const { to, dryRun, json, events } = options;
  if (options.deleteOld) return deleteOld(options);
  if (to === undefined) return command.error('error: name the stage to reach, for example --to 10');
  const ended = await runTo(to, options);
  if (json) printJson(ended);
  else if (!events) print(dryRun ? describePlan(ended) : describeEnd(ended, stateArgument(options.state)));
  else if (dryRun) print([JSON.stringify(ended)]);
  process.exitCode = ended.state === 'failed' || ended.invariants?.ok === false ? 1 : 0;
}

async function runTo(to: number, options: EvolveOptions): Promise<EvolveRun> {
  const { method, dryRun, fault } = options;
  const launcher = await findLauncher(options);
  const request = {
    to,
    method,
    follower: ownProcessId(),
    ...(dryRun && { dryRun }),
    ...(fault && { fault }),
  };
  const run = accepted(await launcher.evolve(request).catch(explainOldLauncher), options);
  const last = dryRun ? run : await follow(launcher, run, options);
  if (last.state !== 'running') return last;
  if (await wasKilledAtSwitch(last, options)) return runTo(to, { ...options, fault: undefined });
  const refused =
    'The launcher has ended, or does not respond. No confirmed order is lost. Run the command again to continue.';
  return accepted({ refused }, options);
}

/**
 * Between the switch and the reload of nginx, the old side is read-only, and the new one gets no requests. Only a
 * launcher can end that state, so the command does not leave the restart to the user.
 */
async function wasKilledAtSwitch({ steps }: EvolveRun, options: EvolveOptions): Promise<boolean> {
  const state = findStateFolder(options.state);
  const step = state && readEvolveRecord(state).run?.step;
  if (state === undefined || step?.isSwitched !== true) return false;
  const phases = steps.find(({ to }) => to === step.to)?.phases ?? [];
  if (phases.some(({ name, state: reached }) => name === 'open' && reached === 'done')) return false;
  const hasEnded = await waitFor(() => findLiveRun(state) === undefined, { timeoutMs: exitTimeoutMs });
  // A shop that was stopped with `down` has no record of its run.
  return hasEnded === true && readRunRecord(state) !== undefined;
}

async function deleteOld(options: EvolveOptions): Promise<void> {
  const reply = await (await findLauncher(options)).deleteOldDatabases();
  if ('refused' in reply) throw new Failure(reply.refused);
  if (options.json) printJson(reply);
  else
    print([
      reply.deleted.length === 0 ? 'There are no old databases.' : `Deleted ${reply.deleted.join(', ')}.`,
    ]);
}

/** Starts the shop again if it has ended during an earlier run. */
async function findLauncher({ state: path, dryRun, json, events }: EvolveOptions): Promise<LauncherClient> {
  const state = findStateFolder(path);
  const restart =
    state && findLiveRun(state) === undefined ? readEvolveRecord(state).run?.restart : undefined;
  if (state !== undefined && restart !== undefined && !dryRun) {
    process.stderr.write(
      '! The launcher has ended in the middle of a run. The shop starts again, in the background.\n',
    );
    const { json: _, ...others } = restart;
    await startDetached({ ...others, state: state.path, ...((json ?? events) && { json: true }) });
  }
  const run = state && findLiveRun(state);
  if (state === undefined || run === undefined)
    throw new Failure(
      `Nothing is running. Start the stage that has your data: \`npx tristate up${stateArgument(path)} --stage N\`.`,
    );
  if (run.phase !== 'ready' || run.acts === undefined)
    throw new Failure(`The shop is ${run.phase}. It evolves only when it is ready.`);
  return new LauncherClient(run.acts.port, readFileSync(state.adminTokenPath, 'utf8').trim());
}

function explainOldLauncher(error: unknown): never {
  if (!(error instanceof Failure) || error.code !== 'not-found') throw error;
  throw new Failure(
    'An earlier release has started this shop. Stop it, start the same stage with this release, and try again.',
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
  first: EvolveRun,
  options: EvolveOptions,
): Promise<EvolveRun> {
  const cancel = (): void => {
    process.stderr.write('\n! Cancelling: the current step is undone, or completed if it has switched.\n');
    launcher.cancelEvolve().catch(() => undefined);
  };
  process.once('SIGINT', cancel).once('SIGTERM', cancel);
  const show = options.events
    ? eventPrinter()
    : progressPrinter(options.json ? process.stderr : process.stdout);
  let run = first;
  for (show(run); run.state === 'running'; show(run)) {
    await delay(pollMs);
    const reply = await launcher.readEvolve().catch(() => undefined);
    if (reply === undefined) break;
    run = accepted(reply, options);
  }
  clearStatus();
  process.off('SIGINT', cancel).off('SIGTERM', cancel);
  return run;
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
  return ({ state, steps }) => {
    clearStatus();
    for (const step of steps.filter(({ phases }) => phases[0]?.state !== 'waiting')) {
      once(`${step.to}`, describeStep(step));
      for (const phase of step.phases) {
        if (phase.state === 'running') return showStatus(`${phase.name}  ${phase.detail}`);
        if (phase.state === 'waiting') return;
        once(`${step.to} ${phase.name} ${phase.state}`, [describePhase(phase)]);
      }
      once(`${step.to} end`, [describeStepEnd(step), '']);
    }
    if (state === 'running') showStatus('checking the invariants');
  };
}

function readFault(text: string): EvolveRequest['fault'] {
  const [point, action] = text.split('=');
  const { data } = evolveRequestSchema.shape.fault.safeParse({ point, action });
  if (data !== undefined) return data;
  throw new InvalidArgumentError(
    `Write evolve.PHASE.before=ACTION or evolve.PHASE.after=ACTION. docs/evolve.md lists the phases.`,
  );
}

function print(lines: readonly string[]): void {
  process.stdout.write(`${lines.join('\n')}\n`);
}
