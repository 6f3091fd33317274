import { existsSync, readFileSync } from 'node:fs';
import { constants } from 'node:os';

import { TreeCpuMeter } from '../../system/cpu-times.js';
import { childrenOf, isGone } from '../../system/process-table.js';
import { CpuCredit, minRunMs } from './cpu-credit.js';
import type { CpuQuota, LimitedMachine } from './cpu-quota.js';

/** Whether a fault has paused the process. */
export type IsPaused = (pid: number) => boolean;

/** The stand-in for the kernel's quota: it stops a machine that has used its CPU time, and continues it later. */
export class SignalQuota implements CpuQuota {
  readonly method = 'signals';
  private throttles = new Map<string, Throttle>();

  private constructor(private readonly isPaused: IsPaused) {}

  /** @returns undefined on a system that does not list the children of a process in /proc */
  static open(isPaused: IsPaused): SignalQuota | undefined {
    return existsSync(`/proc/self/task/${process.pid}/children`) ? new SignalQuota(isPaused) : undefined;
  }

  set(machines: readonly LimitedMachine[]): void {
    const wanted = new Map(machines.map((machine) => [JSON.stringify(machine), machine]));
    for (const [key, throttle] of this.throttles) if (!wanted.has(key)) throttle.end();
    this.throttles = new Map(
      [...wanted].map(([key, machine]) => [
        key,
        this.throttles.get(key) ?? new Throttle(machine, this.isPaused),
      ]),
    );
  }

  close(): void {
    this.set([]);
  }
}

/** Holds one machine to its quota. */
class Throttle {
  private readonly credit: CpuCredit;
  private readonly meter = new TreeCpuMeter();
  private checkedAtMs = performance.now();
  /** Each process that this has stopped, with its children. */
  private stopped: { pid: number; children: number[] }[] = [];
  private timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly machine: LimitedMachine,
    private readonly isPaused: IsPaused,
  ) {
    this.credit = new CpuCredit(machine.cores);
    this.check();
  }

  end(): void {
    clearTimeout(this.timer);
    this.resume();
  }

  private check(): void {
    const nowMs = performance.now();
    const { action, forMs } = this.credit.spend(
      this.meter.takeMs(this.machine.pids),
      nowMs - this.checkedAtMs,
    );
    this.checkedAtMs = nowMs;
    if (action === 'run') return this.after(forMs, () => this.check());
    this.stop();
    this.after(forMs, () => {
      this.resume();
      this.after(minRunMs, () => this.check());
    });
  }

  private after(ms: number, step: () => void): void {
    this.timer = setTimeout(step, ms).unref();
  }

  /** The parent stops first, so that it neither starts nor reaps a child: their pids stay valid. */
  private stop(): void {
    const running = this.machine.pids.filter((pid) => !this.isPaused(pid) && !readSignals(pid).isStopped);
    this.stopped = running.map((pid) => {
      send(pid, 'SIGSTOP');
      const children = childrenOf(pid);
      for (const child of children) send(child, 'SIGSTOP');
      return { pid, children };
    });
  }

  /** A process that was paused meanwhile stays stopped. The end of a fault continues its children too. */
  private resume(): void {
    for (const { pid, children } of this.stopped.splice(0)) {
      if (this.isPaused(pid)) continue;
      for (const child of children) send(child, 'SIGCONT');
      // The SIGSTOP of another program stays pending in a process that is stopped already.
      const { isStopped, hasPendingStop } = readSignals(pid);
      if (!(isStopped && hasPendingStop)) send(pid, 'SIGCONT');
    }
  }
}

function readSignals(pid: number): { isStopped: boolean; hasPendingStop: boolean } {
  try {
    const status = readFileSync(`/proc/${pid}/status`, 'utf8');
    const pending = BigInt(`0x${/^ShdPnd:\s*(\w+)/m.exec(status)?.[1] ?? 0}`);
    const stopBit = 1n << BigInt(constants.signals.SIGSTOP - 1);
    return { isStopped: /^State:\s*T/m.test(status), hasPendingStop: (pending & stopBit) !== 0n };
  } catch {
    return { isStopped: false, hasPendingStop: false };
  }
}

function send(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch (error) {
    if (!isGone(error)) throw error;
  }
}
