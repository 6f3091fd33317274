import { isAlive, signal } from '#launcher/system/process-table.js';
import type { ExperimentEvent } from '#contract/console/experiment.js';
import type { RunEvent, RunState, RunSummary, ShopChange } from '#contract/console/runs.js';
import { toRunEvent } from './experiment-events.js';
import type { RunFolder, RunRecord } from './run-folder.js';

/** A lab, a load test or an experiment in a process of its own, as its files show it. */
export class Run {
  private readonly events: RunEvent[] = [];
  /** Time at which the latest event was read. */
  private readAtMs = 0;

  constructor(
    readonly folder: RunFolder,
    private record: RunRecord,
  ) {}

  get id(): string {
    return this.record.id;
  }

  get kind(): string {
    return this.record.kind;
  }

  get eventCount(): number {
    return this.events.length;
  }

  get firstEvent(): RunEvent | undefined {
    return this.events[0];
  }

  get hasEnded(): boolean {
    return !['running', 'stopping'].includes(this.record.state);
  }

  /** Reads the new events, and detects the end of the process. */
  update(): void {
    // In this order, so that the last events of an ended process are not missed.
    const isRunning = isAlive(this.record.process);
    const events =
      this.kind === 'experiment'
        ? this.folder.readNewEvents<ExperimentEvent>().map(toRunEvent)
        : this.folder.readNewEvents<RunEvent>();
    if (events.length > 0) this.readAtMs = performance.now();
    this.events.push(...events);
    if (isRunning || this.hasEnded) return;
    const state = endOf(this.events, this.record.state === 'stopping');
    const { hasReport } = this.folder;
    const hasVerdict = this.events.some(({ kind }) => kind === 'verdict');
    const error = state === 'failed' && !hasVerdict ? this.folder.readErrors() : undefined;
    this.save({ state, hasReport, ...(error !== undefined && { error }) });
  }

  /** Requests the process to restore the shop and to end. */
  stop(): void {
    // Once is enough: a second signal must not disturb the work of the first.
    if (this.record.state !== 'running') return;
    this.save({ state: 'stopping' });
    signal(this.record.process, 'SIGINT');
  }

  /** Notes what happens to the shop during the measurement of a load test. */
  note(changes: readonly Omit<ShopChange, 'atMs'>[]): void {
    const atMs = this.measuredMs();
    if (changes.length === 0 || atMs === undefined || this.record.state !== 'running') return;
    const noted = changes.map((change) => ({ ...change, atMs }));
    this.save({ changes: [...(this.record.changes ?? []), ...noted] });
  }

  /** Time since the start of the measurement, by the clock of the run; undefined before. */
  private measuredMs(): number | undefined {
    const measure = this.events.find(({ code }) => code === 'measure');
    if (measure === undefined) return undefined;
    const latestMs = this.events.at(-1)?.atMs ?? measure.atMs;
    const sinceMs = Number(measure['sinceMs']);
    return Math.round(sinceMs + latestMs - measure.atMs + (performance.now() - this.readAtMs));
  }

  describe(firstEvent = 0): RunState {
    const { process: _process, ...summary } = this.record;
    return { ...summary, firstEvent, events: this.events.slice(firstEvent) };
  }

  private save(change: Partial<RunSummary>): void {
    this.record = { ...this.record, ...change };
    this.folder.writeRecord(this.record);
  }
}

/** The state of a run whose process has ended. Without a verdict, it has not reached its end. */
export function endOf(events: readonly RunEvent[], wasStopped: boolean): RunState['state'] {
  // The work of a stopped run can fail while its changes are undone.
  const isEffect = (code: string): boolean => wasStopped && code === 'unfinished';
  const verdicts = events.filter(({ kind, code }) => kind === 'verdict' && !isEffect(code));
  if (verdicts.length === 0) return wasStopped ? 'stopped' : 'failed';
  return verdicts.every((verdict) => verdict['ok'] === true) ? 'passed' : 'failed';
}
