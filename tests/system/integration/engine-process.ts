import { spawn } from 'node:child_process';
import { chownSync, closeSync, mkdirSync, openSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { findServer } from '#launcher/system/find-server.js';
import { killTree } from '#launcher/system/freeze-tree.js';
import { findProcess, type ProcessId } from '#launcher/system/process-table.js';
import { findSystemUser } from '#launcher/system/system-user.js';

/** A server program with a folder and a log of its own. Nothing restarts it, so a test decides when it returns. */
export class EngineProcess {
  readonly folder: string;
  /** Of the latest start. */
  id: ProcessId | undefined;
  private readonly user = findSystemUser();

  constructor(
    private readonly program: string,
    parentFolder: string,
    readonly name: string,
  ) {
    this.folder = path.join(parentFolder, name);
    mkdirSync(this.folder, { recursive: true, mode: 0o700 });
    this.handOver(this.folder);
  }

  /** Writes a file that the program may change. @returns its path */
  write(name: string, text: string): string {
    const file = path.join(this.folder, name);
    writeFileSync(file, text);
    this.handOver(file);
    return file;
  }

  start(args: readonly string[], variables: Record<string, string> = {}): void {
    const log = openSync(`${this.folder}.log`, 'a');
    const child = spawn(findServer(this.program), args, {
      cwd: this.folder,
      env: { PATH: process.env['PATH'], HOME: this.folder, ...variables },
      stdio: ['ignore', log, log],
      ...(this.user && { uid: this.user.uid, gid: this.user.gid }),
    });
    closeSync(log);
    this.id = findProcess(child.pid ?? 0);
  }

  kill(): void {
    if (this.id !== undefined) killTree(this.id);
  }

  private handOver(file: string): void {
    if (this.user !== undefined) chownSync(file, this.user.uid, this.user.gid);
  }
}
