import { randomUUID } from 'node:crypto';
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { z } from 'zod';
import type { ExperimentFile, ExperimentRunEvent } from '#contract/console/experiment-runs.js';
import { argumentsOf, commandOf } from '#contract/console/run-arguments.js';
import { wordsOfRun, type RunKind } from '#contract/console/run-kinds.js';
import type { NewRun, RunEvent, RunSummary } from '#contract/console/runs.js';
import { findProcess } from '#launcher/system/process-table.js';
import type { Logger } from '#service-kit/logging/logger.js';
import { maskHeaders } from '#input/mask-headers.js';
import { writeExperiment } from './experiment-files.js';
import { ConsoleProblem } from '../http/console-problem.js';
import { parse } from '../http/parse.js';
import type { LauncherChannel } from '../launcher/launcher-channel.js';
import type { LiveHub } from '../live/live-hub.js';
import type { RunningShop } from '../shop/running-shop.js';
import type { CommandLine, OutputFiles } from './command-line.js';
import { Run } from './run.js';
import { RunFolder } from './run-folder.js';
import type { RunKinds } from './run-kinds.js';
import { ShopChanges } from './shop-changes.js';

const lookEveryMs = 200;
const maxRuns = 30;
const prefix = 'run-';

interface RunsParts {
  readonly folder: string;
  readonly commandLine: CommandLine;
  readonly kinds: RunKinds;
  readonly hub: LiveHub;
  readonly shop: RunningShop;
  readonly launcher: Pick<LauncherChannel, 'isChanging'>;
  readonly logger: Logger;
}

type RunDescription = Pick<RunSummary, 'kind' | 'parameters' | 'command'>;
/** @returns the pid of the command */
type StartCommand = (folder: RunFolder, output: OutputFiles) => number;

/**
 * Starts labs, load tests and experiments, one at a time, and sends their events to the pages. A run survives this
 * process, which follows it again after a restart.
 */
export class Runs {
  private latest: Run | undefined;
  private isClosed = false;

  constructor(private readonly parts: RunsParts) {
    const [latest] = this.list();
    if (latest === undefined) return;
    try {
      this.follow(this.open(latest.id));
    } catch (error) {
      // The console must start without it.
      parts.logger.error({ err: error, run: latest.id }, 'the latest run cannot be read');
    }
  }

  /** Resolves after the first event of the run. @throws ConsoleProblem if it did not start */
  async start({ kind: id, parameters = {} }: NewRun): Promise<Run> {
    this.rejectSecond();
    const kind = (await this.parts.kinds.read()).find((one) => one.id === id);
    if (kind === undefined) throw new ConsoleProblem('not-found', `There is no lab ${id}`);
    const schema = z.fromJSONSchema(kind.params as Parameters<typeof z.fromJSONSchema>[0]);
    parse(z.object({ parameters: schema }), { parameters });
    // Another request may have started a run while the labs were read.
    this.rejectSecond();
    if (kind.needs.length > 0 && this.parts.launcher.isChanging)
      throw new ConsoleProblem('switch-in-progress');
    return this.begin(this.spawnLab(kind, parameters));
  }

  /** Resolves after the first event of the run. @throws ConsoleProblem if the file is invalid */
  async startExperiment(file: ExperimentFile, language?: 'en' | 'zh'): Promise<Run> {
    this.rejectSecond();
    const { commandLine } = this.parts;
    // Visitors read the parameters of a run.
    const masked = { ...file, text: maskHeaders(file.text) };
    const description = {
      kind: 'experiment',
      parameters: masked,
      command: `npx tristate run ${file.name}.yaml`,
    };
    const run = this.spawn(description, ({ path, reportPath }, output) => {
      const words = ['run', writeExperiment(path, file), '--events', '--html', reportPath];
      if (language !== undefined) words.push('--lang', language);
      return commandLine.start(words, output, { cwd: path, shopOptions: commandLine.experimentOptions });
    });
    await this.begin(run);
    // The command has read the file.
    writeExperiment(run.folder.path, masked);
    return run;
  }

  private async begin(run: Run): Promise<Run> {
    // Readers find this object from now on. Another one of the same run would also write its record.
    this.latest = run;
    try {
      await this.waitForStart(run);
    } catch (error) {
      this.latest = undefined;
      throw error;
    }
    this.follow(run);
    return run;
  }

  private rejectSecond(): void {
    if (this.latest?.hasEnded === false) throw new ConsoleProblem('run-in-progress');
  }

  /** Whether the run in progress needs the shop. A simulation does not, nor an experiment with shops of its own. */
  async isShopReserved(): Promise<boolean> {
    const run = this.latest;
    if (run === undefined || run.hasEnded) return false;
    if (run.kind === 'experiment') return this.parts.commandLine.experimentOptions.length > 0;
    const kinds = await this.parts.kinds.read();
    return kinds.find(({ id }) => id === run.kind)?.needs.length !== 0;
  }

  /** Requests a run to restore the shop and to end. */
  stop(id: string): Run {
    const run = this.find(id);
    run.stop();
    if (run === this.latest) this.publish(run, run.eventCount);
    return run;
  }

  find(id: string): Run {
    return this.latest?.id === id ? this.latest : this.open(id);
  }

  /** The newest first. */
  list(): RunSummary[] {
    const { folder } = this.parts;
    const names = existsSync(folder) ? readdirSync(folder).filter((name) => name.startsWith(prefix)) : [];
    return names
      .map((name) => new RunFolder(join(folder, name)))
      .filter(({ exists }) => exists)
      .map((run) => {
        const { process: _process, ...summary } = run.readRecord();
        return summary;
      })
      .sort((one, other) => other.startedAtMs - one.startedAtMs);
  }

  /** The run continues. */
  close(): void {
    this.isClosed = true;
  }

  private folderOf(id: string): RunFolder {
    return new RunFolder(join(this.parts.folder, `${prefix}${id}`));
  }

  private open(id: string): Run {
    const folder = this.folderOf(id);
    if (!folder.exists) throw new ConsoleProblem('unknown-run');
    const run = new Run(folder, folder.readRecord());
    run.update();
    return run;
  }

  private spawnLab(kind: RunKind, parameters: RunSummary['parameters']): Run {
    const description = { kind: kind.id, parameters, command: commandOf(kind, parameters) };
    return this.spawn(description, ({ reportPath }, output) => {
      const words = [...wordsOfRun(kind.id), ...argumentsOf(kind, parameters), '--events'];
      if (kind.hasReport) words.push('--html', reportPath);
      return this.parts.commandLine.start(words, output);
    });
  }

  private spawn(description: RunDescription, start: StartCommand): Run {
    for (const { id } of this.list().slice(maxRuns - 1)) this.folderOf(id).remove();
    const id = randomUUID();
    const folder = this.folderOf(id);
    const pid = folder.create((output) => start(folder, output));
    const stage = this.parts.shop.topology?.stage;
    const record = {
      id,
      ...description,
      startedAtMs: Date.now(),
      ...(stage !== undefined && { stage }),
      state: 'running',
      hasReport: false,
      process: { pid, startTime: findProcess(pid)?.startTime ?? '' },
    } as const;
    folder.writeRecord(record);
    return new Run(folder, record);
  }

  /** A command that rejects its arguments, or the run of another terminal, ends before it changes anything. */
  private async waitForStart(run: Run): Promise<void> {
    while (run.firstEvent === undefined && !run.hasEnded) {
      await delay(lookEveryMs);
      run.update();
    }
    const problem = refusalOf(run);
    if (problem === undefined) return;
    run.folder.remove();
    throw problem;
  }

  private follow(run: Run): void {
    this.latest = run;
    this.publish(run, 0);
    const stopNoting = this.noteChanges(run);
    this.publishChanges(run)
      .catch((error: unknown) => {
        this.parts.logger.error({ err: error, run: run.id }, 'the events of a run cannot be read');
        this.latest = undefined;
      })
      .finally(stopNoting);
  }

  /** The subscription has the console observe the shop, also while no page is open. */
  private noteChanges(run: Run): () => void {
    if (run.kind !== 'load') return () => undefined;
    const changes = new ShopChanges();
    return this.parts.hub.subscribe((event) => run.note(changes.read(event)));
  }

  private async publishChanges(run: Run): Promise<void> {
    while (!run.hasEnded && !this.isClosed) {
      await delay(lookEveryMs, undefined, { ref: false });
      const known = run.eventCount;
      run.update();
      if (run.eventCount > known || run.hasEnded) this.publish(run, known);
    }
  }

  private publish(run: Run, firstEvent: number): void {
    this.parts.hub.publish({ kind: 'run', run: run.describe(firstEvent) }, () => ({
      kind: 'run',
      run: run.describe(),
    }));
  }
}

function refusalOf({ firstEvent, folder }: Run): ConsoleProblem | undefined {
  if (firstEvent === undefined) return new ConsoleProblem('validation-failed', folder.readErrors());
  if (firstEvent.code === 'in-use') return new ConsoleProblem('run-in-progress', describeUser(firstEvent));
  const { event } = firstEvent as Partial<ExperimentRunEvent>;
  if (event?.kind !== 'invalid') return undefined;
  const lines = event.problems.map(({ line, column, message }) => `${line}:${column}: ${message}`);
  return new ConsoleProblem('validation-failed', lines.join('\n'));
}

function describeUser({ run, pid }: RunEvent): string {
  return `\`${String(run)}\` runs in a terminal (process ${String(pid)}). Wait for its end, or stop it there.`;
}
