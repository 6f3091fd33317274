import { spawn, spawnSync, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { mkdirSync, mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { listUsablePostgres } from '#launcher/state/data-folder.js';
import { findSystemUser } from '#launcher/system/system-user.js';
import { run } from '../containers/run.js';

const commandTimeoutMs = 600_000;

/** A user without root whose home folder is new. Its name has a blank, as many on macOS and Windows do. */
export class NewUser {
  readonly home = realpathSync(mkdtempSync(path.join(tmpdir(), 'tristate home ')));
  /** The empty folder in which the user works. */
  readonly folder = path.join(this.home, 'project');
  /** Target of `npm install --global`. */
  readonly prefix = path.join(this.home, 'global');
  private readonly account = findSystemUser();
  private readonly environment: NodeJS.ProcessEnv;

  constructor() {
    for (const folder of [this.folder, path.join(this.prefix, 'lib')]) mkdirSync(folder, { recursive: true });
    // A module refuses a `TRISTATE_` variable that only the tests know.
    const inherited = Object.entries(process.env).filter(
      ([name]) => !/^(npm_|XDG_|TRISTATE_(?!.*PORTS$))/i.test(name),
    );
    // Tools of the checkout must not stand in for any that the package lacks.
    const programs = (process.env['PATH'] ?? '').split(':').filter((one) => !one.includes('node_modules'));
    const postgres = listUsablePostgres(this.account).map(({ folder }) => path.join(folder, 'bin'));
    this.environment = {
      ...Object.fromEntries(inherited),
      HOME: this.home,
      PATH: [path.join(this.prefix, 'bin'), ...programs, ...postgres].join(':'),
      // A load test opens an account for each client. The tests in containers hash at the full cost.
      TRISTATE_PASSWORD_COST: 'low',
      npm_config_prefix: this.prefix,
      npm_config_registry: run('npm', ['config', 'get', 'registry']).trim(),
      npm_config_audit: 'false',
      npm_config_update_notifier: 'false',
    };
  }

  /** Makes the user the owner of everything that the test has put into the home folder. */
  takeHome(): void {
    if (this.account) run('chown', ['-R', `${this.account.uid}:${this.account.gid}`, this.home]);
  }

  /** @returns the standard output @throws Error with all output if the command fails */
  run(command: string, ...args: string[]): string {
    const { status, stdout, stderr, error } = spawnSync(command, args, {
      cwd: this.folder,
      env: this.environment,
      encoding: 'utf8',
      timeout: commandTimeoutMs,
      ...(this.account && { uid: this.account.uid, gid: this.account.gid }),
    });
    if (status === 0) return stdout;
    throw new Error(`${command} ${args.join(' ')}: ${error?.message ?? status}\n${stdout}${stderr}`);
  }

  /** Starts a program that the caller ends. */
  start(command: string, args: string[], variables: Record<string, string>): ChildProcessWithoutNullStreams {
    return spawn(command, args, {
      cwd: this.folder,
      env: { ...this.environment, ...variables },
      ...(this.account && { uid: this.account.uid, gid: this.account.gid }),
    });
  }

  remove(): void {
    run('chmod', ['-R', 'u+w', this.home]);
    rmSync(this.home, { recursive: true });
  }
}
