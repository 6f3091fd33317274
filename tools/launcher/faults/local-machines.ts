import { spawn, type ChildProcess } from 'node:child_process';
import type { Socket } from 'node:net';
import { join } from 'node:path';

import { Failure } from '#client/failure.js';
import type { Machine, MachineLoads } from '#contract/machines.js';
import { TreeCpuMeter } from '../system/cpu-times.js';
import type { ProcessSupervisor } from '../supervisor/process-supervisor.js';
import { repositoryRoot } from '../repository.js';
import type { RecordedMachines } from '../state/run-record.js';
import type { StateFolder } from '../state/state-folder.js';
import type { Values } from '../plan/values/values.js';
import { CgroupQuota } from './cpu-quota/cgroup-quota.js';
import type { CpuQuota } from './cpu-quota/cpu-quota.js';
import { planMachines } from '../plan/values/plan-machines.js';
import { SignalQuota, type IsPaused } from './cpu-quota/signal-quota.js';

const followEveryMs = 200;
const measureEveryMs = 1_000;
/** A process gets its quota when it is ready, so that it starts at full speed, but at the latest after this time. */
const maxUnlimitedStartMs = 20_000;

export interface MachinesParts {
  readonly state: StateFolder;
  readonly supervisor: Pick<ProcessSupervisor, 'planned' | 'running'>;
  /** Of the stage that serves the requests. */
  readonly values: () => Values;
  readonly isPaused: IsPaused;
  readonly onChange: (machines: RecordedMachines | undefined) => void;
  readonly onLine: (text: string) => void;
}

/** Gives each machine of the shop its CPU quota, also after a restart or a change of the stage, and measures its load. */
export class LocalMachines {
  private readonly quota: CpuQuota;
  private readonly guard: ChildProcess;
  private readonly timers: NodeJS.Timeout[] = [];
  private machines: readonly Machine[] = [];
  /** By pid: the time from which the process is limited. */
  private limitedFromMs = new Map<number, number>();
  private readonly probed = new Set<number>();
  private suspendedUntilMs = 0;
  private applied = '';
  private meters = new Map<string, TreeCpuMeter>();
  private usedCores = new Map<string, number>();
  private measuredAtMs = 0;

  /** @throws Failure if this system cannot limit CPU time */
  constructor(private readonly parts: MachinesParts) {
    this.quota = openQuota(parts);
    this.guard = startGuard(parts.state, this.quota.cgroup);
    parts.onChange(this.record);
  }

  get record(): RecordedMachines {
    return { method: this.quota.method, machines: this.machines, cgroup: this.quota.cgroup };
  }

  /** The load during the last full second. */
  get loads(): MachineLoads {
    const loads = this.machines.map((one) => ({ ...one, usedCores: this.usedCores.get(one.name) ?? 0 }));
    return { method: this.quota.method, loads };
  }

  /** Begins to limit. All processes that run are ready. @throws if the kernel refuses a quota */
  start(): void {
    this.limitedFromMs = new Map(this.parts.supervisor.running().map(({ pid }) => [pid, 0]));
    this.follow();
    this.measure();
    this.timers.push(
      setInterval(() => this.followOrReport(), followEveryMs).unref(),
      setInterval(() => this.measure(), measureEveryMs).unref(),
    );
  }

  suspend(forMs: number): void {
    this.suspendedUntilMs = performance.now() + forMs;
    this.follow();
  }

  close(): void {
    for (const timer of this.timers) clearInterval(timer);
    this.suspendedUntilMs = Infinity;
    this.quota.close();
    this.guard.kill('SIGKILL');
    this.parts.onChange(undefined);
  }

  private followOrReport(): void {
    try {
      this.follow();
    } catch (error) {
      this.parts.onLine(`! ${error instanceof Error ? error.message : String(error)}`);
    }
  }

  private follow(): void {
    const { supervisor, values, onChange } = this.parts;
    const machines = planMachines(values(), supervisor.planned());
    const hasChanged = JSON.stringify(machines) !== JSON.stringify(this.machines);
    this.machines = machines;
    if (hasChanged) onChange(this.record);
    const nowMs = performance.now();
    this.followStarts(nowMs);
    const isLimited = (pid: number): boolean => (this.limitedFromMs.get(pid) ?? 0) <= nowMs;
    const limits = (nowMs < this.suspendedUntilMs ? [] : machines).map((machine) => ({
      name: machine.name,
      cores: machine.cores,
      pids: this.pidsOf(machine).filter(isLimited),
    }));
    if (JSON.stringify(limits) === this.applied) return;
    this.applied = JSON.stringify(limits);
    try {
      this.quota.set(limits);
    } catch (error) {
      const advice = 'Choose smaller machines, or the stand-in with --set machines.method=signals';
      throw new Failure(`The kernel refused a CPU quota (${String(error)}). ${advice}.`, { cause: error });
    }
  }

  private followStarts(nowMs: number): void {
    const { supervisor } = this.parts;
    const running = supervisor.running();
    this.limitedFromMs = new Map(
      running.map(({ pid }) => [pid, this.limitedFromMs.get(pid) ?? nowMs + maxUnlimitedStartMs]),
    );
    for (const { name, pid } of running) {
      const plan = supervisor.planned().find((one) => one.name === name);
      if (plan === undefined || this.probed.has(pid) || (this.limitedFromMs.get(pid) ?? 0) <= nowMs) continue;
      this.probed.add(pid);
      void plan
        .isReady()
        .then((isReady) => isReady && this.limitedFromMs.set(pid, 0))
        .catch(() => undefined)
        .finally(() => this.probed.delete(pid));
    }
  }

  private measure(): void {
    const nowMs = performance.now();
    const meters = this.machines.map(
      (one) => [one, this.meters.get(one.name) ?? new TreeCpuMeter()] as const,
    );
    const inCores = (ms: number): number =>
      Math.max(0, Math.round((1_000 * ms) / (nowMs - this.measuredAtMs)) / 1_000);
    this.usedCores = new Map(
      meters.map(([one, meter]) => [one.name, inCores(meter.takeMs(this.pidsOf(one)))]),
    );
    this.meters = new Map(meters.map(([{ name }, meter]) => [name, meter]));
    this.measuredAtMs = nowMs;
  }

  private pidsOf({ processes }: Machine): number[] {
    return this.parts.supervisor
      .running()
      .flatMap(({ name, pid }) => (processes.includes(name) ? [pid] : []));
  }
}

function openQuota({ state, values, isPaused }: MachinesParts): CpuQuota {
  const { method } = values().machines;
  const ofKernel = method === 'signals' ? undefined : CgroupQuota.open(`${state.id}-${process.pid}`);
  const quota = ofKernel ?? (method === 'cgroup' ? undefined : SignalQuota.open(isPaused));
  if (quota !== undefined) return quota;
  if (method === 'cgroup' && process.platform === 'linux')
    throw new Failure(
      'machines.method is cgroup, but this user may not make a control group with a CPU quota. ' +
        'Set machines.method to auto, which then uses a stand-in. docs/reference/launcher.md has other ways.',
    );
  throw new Failure(
    'This system cannot limit the CPU time of machines: that needs Linux, WSL 2, or the chart in a cluster. ' +
      'Start the shop without machines.cpu and machines.overrides.',
  );
}

/** A shell that waits for the end of its input, which is the end of this process, and then ends all limits. */
function startGuard(state: StateFolder, cgroup: string | undefined): ChildProcess {
  const program = join(repositoryRoot, 'dist/tools/launcher/shop/release-machines.js');
  const command = [
    process.execPath,
    program,
    state.path,
    state.id,
    ...(cgroup === undefined ? [] : [cgroup]),
  ];
  const guard = spawn('/bin/sh', ['-c', 'read -r _; exec "$@"', 'tristate-guard', ...command], {
    cwd: '/',
    stdio: ['pipe', 'ignore', 'ignore'],
    detached: true,
  });
  guard.unref();
  (guard.stdin as Socket).unref();
  return guard;
}
