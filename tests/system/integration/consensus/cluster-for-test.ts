import { fork, type ChildProcess } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { findFreePorts } from '#launcher/system/ports.js';
import { waitUntil } from '../../e2e/wait-until.js';
import type { MemberSettings, Question } from './questions.js';

export interface StatusForTest {
  readonly memberId: string;
  readonly leader: string | undefined;
  readonly term: number;
  readonly committedIndex: number;
  readonly appliedIndex: number;
  readonly members: readonly {
    readonly id: string;
    readonly name: string;
    readonly peerUrls: readonly string[];
    readonly isLearner: boolean;
  }[];
}

type Asked = Question extends infer One
  ? One extends Question
    ? Omit<One, 'id' | 'deadlineMs'>
    : never
  : never;

/** A member in a process of its own. */
export class MemberProcess {
  /** Message with which the member has ended. */
  failure: string | undefined;
  private child: ChildProcess | undefined;
  private started: Promise<void> = Promise.resolve();
  private questions = 0;
  private readonly waiting = new Map<number, (response: unknown) => void>();

  constructor(public settings: MemberSettings) {}

  get name(): string {
    return this.settings.name;
  }

  get isUp(): boolean {
    return this.child?.exitCode === null && this.child.signalCode === null;
  }

  start(): void {
    const program = path.join(import.meta.dirname, 'main.js');
    const child = fork(program, [JSON.stringify(this.settings)], { execArgv: [] });
    this.child = child;
    this.failure = undefined;
    this.started = new Promise((resolve) => {
      child.on('message', (message: { started?: true; failed?: string; id?: number; response?: unknown }) => {
        if (message.started) resolve();
        this.failure ??= message.failed;
        if (message.id !== undefined) this.waiting.get(message.id)?.(message.response);
      });
    });
  }

  signal(signal: NodeJS.Signals): void {
    this.child?.kill(signal);
  }

  async kill(): Promise<void> {
    const { child } = this;
    if (child === undefined || !this.isUp) return;
    const ended = new Promise((resolve) => child.on('exit', resolve));
    child.kill('SIGKILL');
    await ended;
  }

  async add(value: string, deadlineMs = 3_000): Promise<'applied' | 'rejected' | 'unknown'> {
    const response = await this.ask({ type: 'add', value }, deadlineMs);
    return (response as { outcome: 'applied' | 'rejected' | 'unknown' } | undefined)?.outcome ?? 'unknown';
  }

  /** The values of a linearizable read; undefined without a quorum. */
  async read(deadlineMs = 3_000): Promise<readonly string[] | undefined> {
    const response = (await this.ask({ type: 'read' }, deadlineMs)) as
      | { outcome: string; values: string[] }
      | undefined;
    return response?.outcome === 'ready' ? response.values : undefined;
  }

  async status(): Promise<StatusForTest | undefined> {
    return (await this.ask({ type: 'status' }, 1_000)) as StatusForTest | undefined;
  }

  /** Undefined if the process has ended, or does not respond in time. */
  private async ask(question: Asked, deadlineMs: number): Promise<unknown> {
    const { child } = this;
    const isStarted = await Promise.race([this.started.then(() => true), later(deadlineMs)]);
    if (isStarted !== true || child === undefined || !this.isUp) return undefined;
    const id = (this.questions += 1);
    const response = new Promise((resolve) => this.waiting.set(id, resolve));
    child.send({ ...question, id, deadlineMs });
    return Promise.race([response, later(deadlineMs + 500)]);
  }
}

const electionDeadlineMs = 20_000;

/** Three members on free ports, with their data in a temporary folder. */
export class ClusterForTest {
  private constructor(
    readonly folder: string,
    readonly members: readonly MemberProcess[],
  ) {}

  static async start(folder = mkdtempSync(path.join(tmpdir(), 'tristate-raft-'))): Promise<ClusterForTest> {
    const members = (await chooseSettings(folder)).map((settings) => new MemberProcess(settings));
    for (const member of members) member.start();
    return new ClusterForTest(folder, members);
  }

  /** Kills all members, and starts them on other ports. */
  async restartElsewhere(): Promise<void> {
    await this.stop();
    const settings = await chooseSettings(this.folder);
    this.members.forEach((member, index) => {
      member.settings = settings[index] ?? member.settings;
      member.start();
    });
  }

  /** The member that leads a majority. */
  leader(except?: MemberProcess): Promise<MemberProcess> {
    return waitUntil('an election', electionDeadlineMs, async () => {
      for (const member of this.members) {
        const status = member === except ? undefined : await member.status();
        if (status?.leader !== undefined && status.leader === status.memberId) return member;
      }
      return undefined;
    });
  }

  async stop(): Promise<void> {
    await Promise.all(this.members.map((member) => member.kill()));
  }

  async close(): Promise<void> {
    await this.stop();
    rmSync(this.folder, { recursive: true, force: true });
  }
}

async function chooseSettings(folder: string): Promise<MemberSettings[]> {
  const ports = await findFreePorts(3);
  const members = ports.map((port, index) => ({ name: `n${index}`, address: `127.0.0.1:${port}` }));
  return ports.map((port, index) => ({
    name: `n${index}`,
    folder: path.join(folder, `n${index}`),
    listen: { host: '127.0.0.1', port },
    members,
  }));
}

function later(delayMs: number): Promise<undefined> {
  return new Promise((resolve) => {
    setTimeout(() => resolve(undefined), delayMs).unref();
  });
}
