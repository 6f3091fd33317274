import { spawn, type ChildProcess } from 'node:child_process';
import { listProcesses, processTree, signal } from '#launcher/system/process-table.js';
import type { ProcessPlan } from '#launcher/supervisor/process-supervisor.js';
import { waitUntil } from '../e2e/wait-until.js';

const startDeadlineMs = 30_000;

/** Real server with the plan of the launcher, which a test can start, kill and restart. */
export class ServerForTest {
  private child: ChildProcess | undefined;

  constructor(private readonly plan: ProcessPlan) {}

  async prepare(stopped = new AbortController().signal): Promise<void> {
    await this.plan.beforeStart?.('first', stopped);
  }

  async start(): Promise<void> {
    const { plan } = this;
    await this.prepare();
    const { uid, gid } = plan.user ?? {};
    const child = spawn(plan.command, plan.args, {
      cwd: plan.workingFolder,
      env: plan.environment,
      stdio: 'ignore',
      ...(uid === undefined || gid === undefined ? {} : { uid, gid }),
    });
    this.child = child;
    await waitUntil(
      `${plan.name} is ready`,
      startDeadlineMs,
      async () => (await plan.isReady()) || undefined,
      () => (child.exitCode === null ? '' : `The server has exited with code ${child.exitCode}.`),
    );
  }

  /** Pauses the server and its child processes (SIGSTOP). Connections stay open. */
  pause(): void {
    this.signalTree('SIGSTOP');
  }

  resume(): void {
    this.signalTree('SIGCONT');
  }

  private signalTree(name: NodeJS.Signals): void {
    const pid = this.child?.pid;
    if (pid === undefined) throw new Error(`${this.plan.name} does not run`);
    for (const process of processTree(pid, listProcesses())) signal(process, name);
  }

  /** As a power cut would. */
  async kill(): Promise<void> {
    const { child } = this;
    if (child?.exitCode !== null || child.signalCode !== null) return;
    const ended = new Promise((resolve) => child.once('exit', resolve));
    child.kill('SIGKILL');
    await ended;
  }
}
