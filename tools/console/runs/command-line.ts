import { execFile, spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { ConsoleConfig } from '#service-kit/config/console-config.js';

/** dist/tools/console/runs, and the folder of the bundle, are as deep. */
const root = fileURLToPath(new URL('../../../../', import.meta.url));
const program = join(root, 'bootstrap/cli.mjs');
const readTimeoutMs = 60_000;

export type ShopAccess = Pick<ConsoleConfig, 'stateFolder' | 'shopUrl' | 'adminTokenFile'>;

/** Files that receive the output of a command. The command continues if the console ends. */
export interface OutputFiles {
  readonly stdout: number;
  readonly stderr: number;
}

interface CommandOptions {
  readonly cwd?: string;
  /** Default: the options that name the shop of this console. */
  readonly shopOptions?: readonly string[];
}

/** Starts `tristate` commands for the shop of this console. No shell is involved. */
export class CommandLine {
  readonly isInstalled = existsSync(program);
  /** Beside a local shop, an experiment starts shops of its own. In a container it cannot, and uses the console's. */
  readonly experimentOptions: readonly string[];
  private readonly shopOptions: readonly string[];

  constructor({ stateFolder, shopUrl, adminTokenFile }: ShopAccess) {
    const remote = ['--url', shopUrl, '--admin-token-file', resolve(root, adminTokenFile)];
    this.shopOptions = stateFolder === undefined ? remote : ['--state', stateFolder];
    this.experimentOptions = stateFolder === undefined ? remote : [];
  }

  /** Runs a command to its end. @returns its output @throws Error with its error output */
  async read(
    words: readonly string[],
    { cwd = root, shopOptions = this.shopOptions }: CommandOptions = {},
  ): Promise<string> {
    const args = [program, ...words, ...shopOptions];
    const { stdout } = await promisify(execFile)(process.execPath, args, {
      cwd,
      timeout: readTimeoutMs,
    });
    return stdout;
  }

  /** Starts a command that does not depend on this process. @returns its pid */
  start(
    words: readonly string[],
    { stdout, stderr }: OutputFiles,
    { cwd = root, shopOptions = this.shopOptions }: CommandOptions = {},
  ): number {
    const child = spawn(process.execPath, [program, ...words, ...shopOptions], {
      cwd,
      // Ctrl-C in the terminal of the console must not reach it.
      detached: true,
      stdio: ['ignore', stdout, stderr],
    });
    // Without this listener, the error would end the console.
    child.once('error', () => undefined);
    child.unref();
    if (child.pid === undefined) throw new Error('the command line did not start');
    return child.pid;
  }
}
