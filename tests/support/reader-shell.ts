import { spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { findFreePort } from '../system/e2e/shop.js';
import { copyRepository } from './run/copy-repository.js';
import { newTempFolder } from './run/temp-folder.js';

export const commandMs = 600_000;

/** On a busy machine a load is late or partly rejected. The command has worked if it says so in its result. */
export const isTooBusy = (line, { status, output }) =>
  line.startsWith('npx tristate load ') && status === 1 && /p50 ms|Bottleneck: /.test(output);

/**
 * Runs commands of the manual as they are written, in a copy of the checkout, which has a default state folder of its
 * own. Only the port and the home folder differ from a reader's.
 */
export class ReaderShell {
  readonly home = newTempFolder('reader-');
  readonly checkout = copyRepository(join(this.home, 'tristate'));
  private readonly programs = join(this.home, 'bin');
  private readonly stateOptions = new Set(['']);

  private constructor(private readonly port: number) {
    // PostgreSQL may run as another user than the tests.
    chmodSync(this.home, 0o755);
    mkdirSync(this.programs);
    // The real npx would leave a link to the copy in the user's cache.
    const npx = `#!/bin/sh\nshift\nexec "${process.execPath}" "${this.checkout}/bootstrap/cli.mjs" "$@"\n`;
    writeFileSync(join(this.programs, 'npx'), npx, { mode: 0o755 });
  }

  static async create(): Promise<ReaderShell> {
    return new ReaderShell(await findFreePort());
  }

  run(line: string) {
    const command = line
      .replace(/^npx tristate up\b/, `$& --port ${this.port}`)
      .replace('localhost:8080', `127.0.0.1:${this.port}`)
      .replaceAll(' ~/', ` ${this.home}/`);
    this.stateOptions.add(/--state \S+/.exec(command)?.[0] ?? '');
    const { status, stdout, stderr } = spawnSync('bash', ['-c', command], {
      cwd: this.checkout,
      env: { ...process.env, PATH: `${this.programs}${delimiter}${process.env.PATH}` },
      encoding: 'utf8',
      timeout: commandMs,
    });
    return { status, stdout, output: `${stdout}${stderr}` };
  }

  remove(): void {
    for (const option of this.stateOptions) this.run(`npx tristate down --delete-data ${option}`);
    rmSync(this.home, { recursive: true, force: true });
  }
}
