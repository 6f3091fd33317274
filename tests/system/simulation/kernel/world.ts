import { Agenda } from '#simulator/agenda.js';
import { actingPoint, type Coverage } from './coverage.js';
import { noFaults, type FaultPlan, type PlannedFault } from './fault-plan.js';
import { requireOwnTurn, runPromiseCallbacks } from './promise-callbacks.js';
import { type Random } from './random.js';
import { type SimulatedProcess } from './simulated-process.js';

interface Happening {
  /** Process whose memory the event needs; undefined for databases and the simulation itself. */
  readonly process: SimulatedProcess | undefined;
  readonly incarnation: number;
  /** Repeats without end, like a heartbeat: the schedule does not wait for it. */
  readonly isBackground: boolean;
  run: () => void;
}

/** Maximum of events in a schedule. More indicate an endless loop. */
const maxHappenings = 200_000;
/** Maximum of lines in the history of an endless schedule. */
const maxLogLines = 4_000;

/**
 * Virtual time, the processes, and the network between them. All events are on one agenda, and the seed
 * determines every choice. A schedule is therefore a pure function of its seed.
 */
export class World {
  nowMs = 0;
  /** Number of faults so far, including lost and delayed messages. */
  disturbances = 0;
  readonly history: string[] = [];
  private readonly agenda = new Agenda<Happening>();
  private readonly processes: SimulatedProcess[] = [];
  private foreground = 0;
  private happenings = 0;
  private faults: FaultPlan = noFaults;
  private failure: Error | undefined;
  /** Remaining passes until each fault takes effect. */
  private readonly passes = new Map<PlannedFault, number>();

  /**
   * @param random for delays and losses. @param coverage counts the failpoints of many schedules
   * @param isTold whether to record the history, which costs more time than the schedule itself
   */
  constructor(
    readonly random: Random,
    private readonly coverage: Coverage,
    readonly isTold: boolean,
  ) {}

  /** Whether the faults have ended. */
  get isHealed(): boolean {
    return this.faults === noFaults;
  }

  add(process: SimulatedProcess): void {
    this.processes.push(process);
  }

  start(process: SimulatedProcess): void {
    if (process.isUp) return;
    process.isUp = true;
    // Events that were planned during the downtime are lost as well.
    process.incarnation += 1;
    this.logLine(`${process.name} starts`);
    for (const started of process.whenStarted) started();
  }

  /** Plans `run` for the current incarnation of a process. */
  plan(process: SimulatedProcess | undefined, delayMs: number, run: () => void): void {
    // A response to a request from before a crash has no receiver.
    if (process?.isUp === false) return;
    this.foreground += 1;
    this.enter(process, this.nowMs + delayMs, run, false);
  }

  /** Like `plan`, for events that the schedule does not wait for. */
  planBackground(process: SimulatedProcess | undefined, delayMs: number, run: () => void): void {
    if (process?.isUp === false) return;
    this.enter(process, this.nowMs + delayMs, run, true);
  }

  /** Starts a timer, for which the schedule does not wait. The returned function cancels it. */
  startTimer(process: SimulatedProcess | undefined, delayMs: number, run: () => void): () => void {
    const happening = this.enter(process, this.nowMs + delayMs, run, true);
    return () => (happening.run = nothing);
  }

  /** Ends the schedule after the current event. Shipping code may catch an error that is only thrown. */
  fail(error: Error): void {
    this.failure ??= error;
  }

  /**
   * Sends a message, which can be lost, delayed or repeated. A receiver that restarts meanwhile does not get
   * it.
   */
  send(from: SimulatedProcess, to: SimulatedProcess, deliver: () => void): void {
    const { lossChance, repeatChance, lateChance, latestMs } = this.faults.network;
    if (!to.isUp || from.side !== to.side || this.random.chance(lossChance)) {
      this.disturbances += 1;
      return;
    }
    const isLate = this.random.chance(lateChance);
    if (isLate) this.disturbances += 1;
    this.plan(to, this.random.between(0.2, 3) + (isLate ? this.random.between(10, latestMs) : 0), deliver);
    if (this.random.chance(repeatChance)) this.plan(to, this.random.between(0.2, latestMs), deliver);
  }

  delaysStatement(): boolean {
    const { slowStatementChance } = this.faults;
    const delays = slowStatementChance > 0 && this.random.chance(slowStatementChance);
    if (delays) this.disturbances += 1;
    return delays;
  }

  failsStatement(): boolean {
    const fails = this.random.chance(this.faults.statementFailureChance);
    if (fails) this.disturbances += 1;
    return fails;
  }

  /** Whether any failpoint has a fault. */
  get hasArmedFaults(): boolean {
    return this.faults.armed.size > 0;
  }

  /** Returns the fault that acts now at the failpoint `point`, if any. The caller carries it out. */
  passFailpoint(process: SimulatedProcess, point: number): PlannedFault | undefined {
    const fault = this.faults.armed.get(point);
    if (fault === undefined) return undefined;
    const passes = (this.passes.get(fault) ?? 0) + 1;
    this.passes.set(fault, passes);
    if (passes !== fault.pass) return undefined;
    this.disturbances += 1;
    this.coverage.hits[point] = (this.coverage.hits[point] ?? 0) + 1;
    this.logLine(`${actingPoint(point)}: ${fault.action} of ${process.name}`);
    return fault;
  }

  crash(process: SimulatedProcess, downMs: number): void {
    if (!process.isUp || !process.canFail) return;
    this.disturbances += 1;
    this.logLine(`${process.name} crashes`);
    process.isUp = false;
    process.incarnation += 1;
    process.pausedUntilMs = 0;
    for (const crashed of process.whenCrashed) crashed();
    this.plan(undefined, downMs, () => this.start(process));
  }

  pause(process: SimulatedProcess, forMs: number): void {
    if (!process.isUp || !process.canFail) return;
    this.disturbances += 1;
    this.logLine(`${process.name} pauses for ${forMs.toFixed(0)} ms`);
    process.pausedUntilMs = Math.max(process.pausedUntilMs, this.nowMs + forMs);
  }

  /** Starts the faults of the plan. */
  disturb(faults: FaultPlan): void {
    this.faults = faults;
    for (const incident of faults.incidents) {
      const process = this.processes[incident.process % this.processes.length];
      if (process === undefined) continue;
      this.planBackground(undefined, incident.atMs, () => {
        if (this.isHealed) return;
        if (incident.kind === 'crash') this.crash(process, incident.forMs);
        else if (incident.kind === 'pause') this.pause(process, incident.forMs);
        else this.divide(incident.sides, incident.forMs);
      });
    }
  }

  /**
   * Ends all faults: messages arrive, partitions end, and crashed processes start. A pause lasts to its end, since the
   * work of the process has been planned for that time.
   */
  heal(): void {
    this.logLine('everything heals');
    this.faults = noFaults;
    this.join();
    for (const process of this.processes) this.start(process);
  }

  /**
   * Executes planned events up to `untilMs`. Ends earlier when `isOver` is true and only background events
   * are left.
   *
   * @throws Error that `fail` has received
   */
  run(untilMs: number, isOver: () => boolean): void {
    requireOwnTurn();
    for (let next = this.agenda.takeDue(untilMs); next !== undefined; next = this.agenda.takeDue(untilMs)) {
      this.nowMs = next.atMs;
      this.happen(next.event);
      runPromiseCallbacks();
      if (this.failure !== undefined) throw this.failure;
      if (this.foreground === 0 && isOver()) return;
    }
    if (this.agenda.nextAtMs !== undefined) this.nowMs = untilMs;
  }

  logLine(line: string): void {
    if (!this.isTold || this.history.length >= maxLogLines) return;
    this.history.push(`${this.nowMs.toFixed(1).padStart(9)} ${line}`);
  }

  private happen(next: Happening): void {
    const { process } = next;
    if (++this.happenings > maxHappenings) throw new Error('The schedule goes round in circles');
    if (
      process !== undefined &&
      process.pausedUntilMs > this.nowMs &&
      process.incarnation === next.incarnation
    ) {
      this.agenda.add(process.pausedUntilMs, next);
      return;
    }
    if (!next.isBackground) this.foreground -= 1;
    if (process === undefined || process.incarnation === next.incarnation) next.run();
  }

  private enter(
    process: SimulatedProcess | undefined,
    atMs: number,
    run: () => void,
    isBackground: boolean,
  ): Happening {
    const incarnation = process === undefined ? 0 : process.incarnation;
    const happening = { process, incarnation, isBackground, run };
    this.agenda.add(atMs, happening);
    return happening;
  }

  private divide(sides: number, forMs: number): void {
    this.disturbances += 1;
    this.processes.forEach((process, index) => (process.side = (sides >> index) & 1));
    this.logLine(
      `a partition cuts off ${this.processes.flatMap(({ side, name }) => (side === 1 ? [name] : [])).join(', ')}`,
    );
    this.planBackground(undefined, forMs, () => this.join());
  }

  private join(): void {
    if (this.processes.some(({ side }) => side !== 0)) this.logLine('the partition is over');
    for (const process of this.processes) process.side = 0;
  }
}

function nothing(): void {
  // A cancelled timer.
}
