import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';

import { Failure } from '#client/failure.js';
import { Background } from '../system/background.js';
import { isUnderDev, programUnderDev } from '../system/under-dev.js';
import { killGroup, killTree } from '../system/freeze-tree.js';
import { keepLogsShort } from './log-trimmer.js';
import { logOffset, openLog } from './process-log.js';
import type { ProcessPlan, StartReason } from './process-plan.js';
import { findProcess } from '../system/process-table.js';
import { busyMachineAdvice } from './retry-set-up.js';
import type { ProcessKind, RunningProcess } from '../state/run-record.js';
import { BlockageWatch } from './blockage-watch.js';
import { EndCauses } from './end-causes.js';
import { firstBackoffMs, restartDelayMs } from './restart-delay.js';
import { firstCause, StartFailure, type UnreadyProcess } from './start-failure.js';
import { waitForStart, watchProgress } from './start-progress.js';

export type { ProcessPlan, StartReason };

interface Supervised extends Pick<UnreadyProcess, 'step' | 'logPath'> {
  logOffset: number;
  readonly causes: EndCauses;
  plan: ProcessPlan;
  /** Aborted once the process is asked to stop. The process is never started again after that. */
  readonly stopping: AbortController;
  /** The latest call of `plan.beforeStart`. */
  prepared?: Promise<void> | undefined;
  end: UnreadyProcess['end'];
  child: ChildProcess | undefined;
  running: RunningProcess | undefined;
  wasReady: boolean;
  failedStarts: number;
  quickDeaths: number;
  isReplaced: boolean;
  /** An operator has killed it, which is no sign of a process that cannot run. */
  isKilled: boolean;
  /** It does not start before all of them have resolved. */
  readonly holds: Set<Promise<void>>;
  startedAtMs: number;
  ended: Promise<void>;
  cleanedUp?: Promise<void> | undefined;
  /** Reason why the process could not be started. */
  fault: Error | undefined;
}

/**
 * Interval of the readiness checks. Servers are ready after milliseconds. Services need seconds, and each
 * check takes CPU time from them.
 */
const serverPollMs = 20;
const servicePollMs = 60;

const longLifeMs = 10_000;

export interface SupervisorEvents {
  readonly onChange: (processes: readonly RunningProcess[]) => void;
  readonly onLine: (text: string) => void;
  /** Starts wait while it returns false. */
  readonly mayStart?: () => boolean;
  /** Further variables for each start of a process. */
  readonly environmentOf?: (plan: ProcessPlan) => Record<string, string>;
  readonly onEnd?: (pid: number) => void;
}

/** Starts processes, restarts them after their end, and stops them in the given order. */
export class ProcessSupervisor {
  private readonly supervised = new Map<string, Supervised>();
  private readonly background = new Background();
  private readonly stopTrimming: () => void;
  private closed = false;

  constructor(
    private readonly logsFolder: string,
    private readonly events: SupervisorEvents,
  ) {
    this.stopTrimming = keepLogsShort(logsFolder, (path) => {
      for (const entry of this.supervised.values())
        if (entry.logPath === path) entry.logOffset = entry.causes.offset = 0;
    });
  }

  /** Starts the processes in parallel. Resolves when all are ready, and throws when one has failed. */
  async start(plans: readonly ProcessPlan[], report: (text: string) => void = () => {}): Promise<void> {
    if (this.closed) throw new Failure('Stopped while starting.');
    const step = this.supervised.size;
    const entries = plans.map((plan) => this.add(plan, step));
    let ready = 0;
    await Promise.all(
      entries.map(async (entry) => {
        await this.becomeReady(entry);
        report(`${++ready} of ${plans.length} ready`);
      }),
    );
  }

  /** After a failed start: the failure of the process that has caused the error, or the error itself. */
  async findFirstCause(error: unknown): Promise<unknown> {
    if (this.closed || !(error instanceof Failure)) return error;
    const step = error instanceof StartFailure ? error.process.step : undefined;
    // A process of another step that has never been ready starts in parallel, so nothing has waited for it yet.
    const suspects = [...this.supervised.values()].filter(
      (entry) => entry.step === step || (entry.wasReady && entry.plan.isOptional !== true),
    );
    const unready = await Promise.all(
      suspects.map(async (entry) =>
        entry.child !== undefined && (await entry.plan.isReady()) ? [] : [await describe(entry)],
      ),
    );
    return firstCause(error, unready.flat());
  }

  /** Prevents further starts. */
  close(): void {
    this.closed = true;
    this.stopTrimming();
  }

  running(): RunningProcess[] {
    return [...this.supervised.values()].flatMap(({ running }) => running ?? []);
  }

  /** Number of consecutive ends soon after a start. */
  quickDeaths(name: string): number {
    return this.supervised.get(name)?.quickDeaths ?? 0;
  }

  /** Kills a running process, and starts it in a new role. */
  replace(name: string): void {
    const entry = this.supervised.get(name);
    const pid = entry?.child?.pid;
    if (!entry || pid === undefined || entry.isReplaced || entry.stopping.signal.aborted) return;
    entry.isReplaced = true;
    killGroup(pid);
  }

  /** Also those that are down. */
  planned(): ProcessPlan[] {
    return Array.from(this.supervised.values(), ({ plan }) => plan);
  }

  has(name: string): boolean {
    return this.supervised.has(name);
  }

  /** Kills a process with its descendants, as a crash of their machine would. @returns its end, unless it is down */
  kill(name: string): Promise<void> | undefined {
    const entry = this.supervised.get(name);
    if (entry?.running === undefined) return undefined;
    entry.isKilled = true;
    killTree(entry.running);
    return entry.ended;
  }

  /** Defers the next start of a process. @returns the function that allows it */
  keepDown(name: string): () => void {
    const holds = this.supervised.get(name)?.holds;
    const { promise: hold, resolve: release } = Promise.withResolvers<void>();
    holds?.add(hold);
    return () => {
      holds?.delete(hold);
      release();
    };
  }

  /** Signals the process if it is running. */
  signal(name: string, signal: NodeJS.Signals): void {
    this.supervised.get(name)?.child?.kill(signal);
  }

  /** Sends a message to a process with a channel. A process that is ending does not receive it. */
  send(name: string, message: object): void {
    const child = this.supervised.get(name)?.child;
    if (child?.connected === true) child.send(message, () => undefined);
  }

  names(kind: ProcessKind): string[] {
    return [...this.supervised.values()]
      .filter(({ plan }) => plan.kind === kind)
      .map(({ plan }) => plan.name);
  }

  /**
   * Asks the processes to end, and kills the remaining ones after the timeout.
   * @param signal replaces the `stopSignal` of their plans
   */
  async stop(names: readonly string[], timeoutMs: number, signal?: NodeJS.Signals): Promise<void> {
    await Promise.all(names.map((name) => this.stopOne(name, timeoutMs, signal)));
    for (const name of names) await this.supervised.get(name)?.cleanedUp;
  }

  /** Stops the processes for good, so that their names are free. */
  async remove(names: readonly string[], timeoutMs: number, signal?: NodeJS.Signals): Promise<void> {
    await this.stop(names, timeoutMs, signal);
    for (const name of names) this.supervised.delete(name);
  }

  /** A running process gets the name of `plan`, and restarts with that plan. */
  rename(name: string, plan: ProcessPlan): void {
    const entry = this.supervised.get(name);
    if (entry === undefined) return;
    this.supervised.delete(name);
    this.supervised.set(plan.name, entry);
    entry.plan = plan;
    entry.running &&= { ...entry.running, name: plan.name };
    this.events.onChange(this.running());
  }

  /** Kills all processes at once. */
  killAll(): void {
    this.close();
    for (const entry of this.supervised.values()) {
      entry.stopping.abort();
      if (entry.child?.pid !== undefined) killGroup(entry.child.pid);
    }
  }

  private add(plan: ProcessPlan, step: number): Supervised {
    const logPath = join(this.logsFolder, `${plan.name.replace(/\.next$/, '')}.log`);
    const entry: Supervised = {
      plan,
      step,
      logPath,
      logOffset: logOffset(logPath),
      causes: new EndCauses(logPath),
      end: undefined,
      child: undefined,
      running: undefined,
      wasReady: false,
      failedStarts: 0,
      quickDeaths: 0,
      stopping: new AbortController(),
      isReplaced: false,
      isKilled: false,
      holds: new Set(),
      startedAtMs: 0,
      ended: Promise.resolve(),
      fault: undefined,
    };
    this.supervised.set(plan.name, entry);
    this.spawn(entry, 'first').catch((error: unknown) => {
      entry.fault = error instanceof Error ? error : new Error(String(error));
    });
    return entry;
  }

  private async becomeReady(entry: Supervised): Promise<void> {
    const { plan } = entry;
    const blockage = new BlockageWatch(entry, (text) => this.events.onLine(`${plan.name}: ${text}`));
    const hasAdvanced = watchProgress(this.supervised, blockage);
    const { outcome, waitedMs } = await waitForStart(
      async () => {
        if (entry.fault !== undefined) throw entry.fault;
        if (entry.failedStarts >= plan.startAttempts) return 'failed';
        if (entry.stopping.signal.aborted) return 'stopped';
        blockage.poll();
        return entry.child !== undefined && (await plan.isReady()) && 'ready';
      },
      { intervalMs: plan.kind === 'service' ? servicePollMs : serverPollMs, hasAdvanced },
    );
    if (outcome === 'stopped') throw new Failure('Stopped while starting.');
    if (outcome !== 'ready') {
      const what =
        outcome === 'failed'
          ? `ended at its start with ${entry.end?.how}`
          : `was not ready after ${waitedMs / 1000} s`;
      const advice = outcome === 'failed' ? '' : (blockage.advice ?? busyMachineAdvice);
      throw new StartFailure(await describe(entry), what, advice);
    }
    entry.wasReady = true;
    entry.end = undefined;
  }

  private async spawn(entry: Supervised, reason: StartReason): Promise<void> {
    const { plan } = entry;
    // A hold can begin during the preparation, which is outdated after it.
    do {
      while (entry.holds.size > 0) await Promise.all(entry.holds);
      while (!this.closed && this.events.mayStart?.() === false) await delay(firstBackoffMs);
      if (this.closed || entry.stopping.signal.aborted) return;
      entry.prepared = plan.beforeStart?.(reason, entry.stopping.signal);
      await entry.prepared;
    } while (entry.holds.size > 0);
    entry.isKilled = false;
    if (this.closed || entry.stopping.signal.aborted) return;
    entry.causes.noteStart();
    const log = openLog(entry.logPath);
    const child = spawn(plan.command, plan.args, {
      cwd: plan.workingFolder,
      env: { ...plan.environment, ...this.events.environmentOf?.(plan) },
      // The process writes to its log directly, so that logging continues if the launcher is killed. A new
      // session protects it from Ctrl-C in the terminal, because the launcher stops all processes in order.
      stdio: ['ignore', log, log, ...(plan.onMessage === undefined ? [] : (['ipc'] as const))],
      detached: true,
      ...(plan.user && { uid: plan.user.uid, gid: plan.user.gid }),
    });
    closeSync(log);
    if (plan.inBackground === true && child.pid !== undefined) this.background.add(child.pid);
    entry.child = child;
    entry.startedAtMs = performance.now();
    const startTime = child.pid === undefined ? undefined : findProcess(child.pid)?.startTime;
    entry.running =
      child.pid === undefined || startTime === undefined
        ? undefined
        : {
            name: entry.plan.name,
            kind: plan.kind,
            port: plan.port,
            grpcPort: plan.grpcPort,
            program: programUnderDev(plan.args),
            pid: child.pid,
            startTime,
          };
    entry.ended = new Promise((resolve) => {
      child.once('error', () => resolve());
      child.once('exit', () => resolve());
    });
    if (plan.onMessage !== undefined) child.on('message', plan.onMessage);
    child.once('error', (error) => this.onDeath(entry, error.message, false));
    child.once('exit', (code, signal) => {
      // `npm run dev` may end a process that has no signal handler yet.
      this.onDeath(entry, signal ?? `code ${code}`, code === 0 || (isUnderDev && signal === 'SIGINT'));
    });
    this.events.onChange(this.running());
  }

  private onDeath(entry: Supervised, how: string, orderly: boolean): void {
    const { plan, child } = entry;
    entry.child = undefined;
    entry.running = undefined;
    // Child processes could still use its port or its files.
    if (child?.pid !== undefined) {
      this.background.remove(child.pid);
      killGroup(child.pid);
      this.events.onEnd?.(child.pid);
    }
    entry.cleanedUp = plan.afterEnd?.();
    this.events.onChange(this.running());
    if (entry.stopping.signal.aborted) return;
    if (entry.isReplaced) {
      entry.isReplaced = false;
      this.events.onLine(`! ${plan.name} restarts in a new role`);
      this.restart(entry, 'replaced', 0);
      return;
    }
    entry.end ??= { atMs: performance.now(), how };
    if (!entry.wasReady && ++entry.failedStarts >= plan.startAttempts) return;
    const livedMs = performance.now() - entry.startedAtMs;
    // The process was asked to end, for example by `npm run dev` after a change. This is not a failure.
    entry.quickDeaths = orderly || entry.isKilled || livedMs > longLifeMs ? 1 : entry.quickDeaths + 1;
    const delayMs = restartDelayMs(entry.quickDeaths);
    const when = delayMs === 0 ? 'now' : `in ${(delayMs / 1000).toFixed(1)} s`;
    const next = entry.holds.size > 0 ? 'is kept down' : `restarts ${when}`;
    const cause = plan.kind === 'service' ? entry.causes.describe(how) : '';
    // `npm run dev` reports its own restarts.
    if (entry.wasReady && !(orderly && isUnderDev))
      this.events.onLine(`! ${plan.name} ended (${how}), and ${next}${cause}`);
    this.restart(entry, 'died', delayMs);
  }

  private restart(entry: Supervised, reason: StartReason, delayMs: number): void {
    const started = delay(delayMs).then(() => this.spawn(entry, reason));
    started.catch((error: unknown) => {
      const { name } = entry.plan;
      if (this.closed || entry.stopping.signal.aborted) return;
      const nextMs = restartDelayMs(++entry.quickDeaths);
      this.events.onLine(`! cannot start ${name}: ${String(error)}`);
      this.restart(entry, reason, nextMs);
    });
  }

  private async stopOne(name: string, timeoutMs: number, signal?: NodeJS.Signals): Promise<void> {
    const entry = this.supervised.get(name);
    if (entry === undefined) return;
    entry.stopping.abort();
    const pid = entry.child?.pid;
    if (pid === undefined) {
      // Wait for a running `beforeStart`, such as the clone of a replica. Otherwise the clone could create its data
      // folder after the caller has deleted the replica's files and its replication slot.
      await Promise.race([Promise.allSettled([entry.prepared]), delay(timeoutMs, undefined, { ref: false })]);
      return;
    }
    entry.child?.kill(signal ?? entry.plan.stopSignal);
    await Promise.race([entry.ended, delay(timeoutMs, undefined, { ref: false })]);
    if (entry.child === undefined) return;
    this.events.onLine(`! ${name} did not stop within ${timeoutMs / 1000} s, and is killed`);
    killGroup(pid);
    await entry.ended;
  }
}

async function describe({ plan, step, end, logPath, logOffset }: Supervised): Promise<UnreadyProcess> {
  const isWaiting = (await plan.isAlive?.()) ?? false;
  return { name: plan.name, kind: plan.kind, step, end, logPath, logOffset, isWaiting };
}
