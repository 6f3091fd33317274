import { spawn, type ChildProcess } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface, type Interface } from 'node:readline';
import { Failure } from '#client/failure.js';
import type { MemberEffect, MemberEvent } from '#protocols/consensus/member.js';

const program = join(import.meta.dirname, 'member-process.js');
const startTimeoutMs = 20_000;

interface Running {
  readonly child: ChildProcess;
  readonly socket: Socket;
  /** Receives the effects of the event in progress; undefined if the process ended. */
  respond: ((effects: Array<MemberEffect<unknown>> | undefined) => void) | undefined;
}

/** readline emits the errors of its input again, such as the reset by a killed process. */
function linesOf(socket: Socket): Interface {
  return createInterface({ input: socket }).on('error', () => undefined);
}

/** The members of a group as processes, each with its log on disk. All their messages pass through this one. */
export class MemberProcesses {
  private readonly folder = mkdtempSync(join(tmpdir(), 'tristate-group-'));
  private readonly running = new Map<string, Running>();
  private readonly arrivals = new Map<string, (socket: Socket) => void>();

  private constructor(
    private readonly server: Server,
    private readonly plan: object,
    private readonly onCrash: (member: string) => void,
  ) {}

  /** @param onCrash called if a process ends that the lab has not killed */
  static async open(plan: object, onCrash: (member: string) => void): Promise<MemberProcesses> {
    const server = createServer({ noDelay: true });
    const members = new MemberProcesses(server, plan, onCrash);
    server.on('connection', (socket) => members.welcome(socket));
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    return members;
  }

  /** @returns the process id */
  async start(member: string): Promise<number> {
    const { port } = this.server.address() as AddressInfo;
    const args = [program, member, String(port), this.logOf(member), JSON.stringify(this.plan)];
    const child = spawn(process.execPath, args, { stdio: ['ignore', 'ignore', 'inherit'] });
    const socket = await this.connectionOf(member, child);
    const running: Running = { child, socket, respond: undefined };
    this.running.set(member, running);
    linesOf(socket).on('line', (line) => {
      const { respond } = running;
      running.respond = undefined;
      respond?.(JSON.parse(line) as Array<MemberEffect<unknown>>);
    });
    child.once('exit', () => {
      running.respond?.(undefined);
      if (this.running.get(member) !== running) return;
      this.running.delete(member);
      this.onCrash(member);
    });
    return child.pid ?? 0;
  }

  /** @returns what the member did; undefined if it ended before it could respond */
  execute(member: string, event: MemberEvent<unknown>): Promise<Array<MemberEffect<unknown>> | undefined> {
    const running = this.running.get(member);
    if (running === undefined) return Promise.resolve(undefined);
    return new Promise((resolve) => {
      running.respond = resolve;
      running.socket.write(`${JSON.stringify(event)}\n`);
    });
  }

  get names(): string[] {
    return [...this.running.keys()];
  }

  /** Kills the process as `kill -9` does. */
  kill(member: string): void {
    const running = this.running.get(member);
    this.running.delete(member);
    running?.child.kill('SIGKILL');
  }

  deleteDisk(member: string): void {
    rmSync(this.logOf(member), { force: true });
  }

  close(): void {
    for (const member of this.names) this.kill(member);
    this.server.close();
    rmSync(this.folder, { recursive: true, force: true });
  }

  private logOf(member: string): string {
    return join(this.folder, `${member}.log`);
  }

  private welcome(socket: Socket): void {
    // A killed process resets its connection.
    socket.on('error', () => undefined);
    const lines = linesOf(socket);
    lines.once('line', (line) => {
      lines.close();
      const { name } = JSON.parse(line) as { readonly name: string };
      this.arrivals.get(name)?.(socket);
    });
  }

  private connectionOf(member: string, child: ChildProcess): Promise<Socket> {
    return new Promise((resolve, reject) => {
      const fail = (reason: string): void => {
        clearTimeout(timer);
        child.kill('SIGKILL');
        reject(new Failure(`The process of ${member} ${reason}.`));
      };
      const timer = setTimeout(
        () => fail(`did not start within ${startTimeoutMs / 1_000} s`),
        startTimeoutMs,
      );
      child.once('error', (error) => fail(`did not start: ${error.message}`));
      child.once('exit', () => fail('ended during its start'));
      this.arrivals.set(member, (socket) => {
        clearTimeout(timer);
        child.removeAllListeners('exit');
        this.arrivals.delete(member);
        resolve(socket);
      });
    });
  }
}
