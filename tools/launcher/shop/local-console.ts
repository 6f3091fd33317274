import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { findOwnCommand } from '#bootstrap/shared/own-command.mjs';
import type { Progress } from '#bootstrap/shared/progress.mjs';
import { newConsoleAddress } from '#client/console-address.js';
import { Failure } from '#client/failure.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import { onLoopback } from '#client/on-loopback.js';
import type { MessageToConsole, MessageToLauncher } from '#contract/console/launcher-messages.js';
import type { OpenedSession } from '#contract/console/session.js';
import type { OwnRun } from './own-run.js';
import { findFreePortFrom, isFreePort } from '../system/ports.js';
import { ProcessSupervisor, type ProcessPlan } from '../supervisor/process-supervisor.js';
import { answersOk } from '../system/readiness.js';
import { nodeEnvironment } from '../system/node-environment.js';
import { repositoryRoot } from '../repository.js';
import { stateMarker } from '../servers/services.js';
import { stateArgument, type StateFolder } from '../state/state-folder.js';

export interface ConsoleOptions {
  /** Undefined: the port of the front door + 10, or the next free one. */
  readonly port: number | undefined;
  /** IPv4 address on which the console listens. */
  readonly listen: string;
}

interface ConsoleParts extends ConsoleOptions {
  readonly state: StateFolder;
  readonly run: OwnRun;
  readonly progress: Progress;
  readonly shopPort: number;
  readonly onMessage: (message: MessageToLauncher) => void;
  /** Called after each start. The console receives messages from now on. */
  readonly onStart: () => void;
}

const name = 'console';
const distanceToFrontDoor = 10;
const gracefulStopMs = 2_000;

/** Console of a shop on this machine. It starts before the shop, ends after it, and restarts by itself. */
export class LocalConsole {
  private readonly supervisor: ProcessSupervisor;
  private port = 0;
  private isRunning = false;

  constructor(private readonly parts: ConsoleParts) {
    const { state, progress, run, listen, onStart } = parts;
    this.supervisor = new ProcessSupervisor(state.logsFolder, {
      onLine: (text) => progress.line(text),
      mayStart: () => run.mayStartProcess(),
      onChange: ([running]) => {
        run.update({ console: running && { ...running, host: listen, url: this.url } });
        this.isRunning = running !== undefined;
        if (running !== undefined) onStart();
      },
    });
  }

  /** @returns the address of the console @throws Failure if the port of the options is in use */
  async choosePort(): Promise<string> {
    const { port, listen, shopPort, progress } = this.parts;
    if (port === shopPort) throw new Failure('--port and --console-port must differ.');
    if (port !== undefined && !(await isFreePort(port, listen)))
      throw new Failure(
        `Cannot start the console: port ${port} is in use, or requires root. Choose another with --console-port.`,
      );
    const first = shopPort + distanceToFrontDoor;
    this.port = port ?? (await findFreePortFrom(first, listen));
    if (port === undefined && this.port !== first)
      progress.line(`  port ${first} is in use, so the console has port ${this.port}`);
    return this.url;
  }

  async start(): Promise<void> {
    await this.parts.progress.step('console', () => this.supervisor.start([this.plan()]));
  }

  /** An address that opens an operator session once. */
  newAddress(): Promise<string> {
    return newConsoleAddress(
      this.url,
      readFileSync(this.parts.state.adminTokenPath, 'utf8').trim(),
      onLoopback(this.url),
    );
  }

  /** Lets the console take back the changes of its Load screen. The store would keep them for the next start. */
  async restoreShop(): Promise<void> {
    const { adminTokenPath } = this.parts.state;
    // The state folder may have been deleted while the shop ran.
    if (!this.isRunning || !existsSync(adminTokenPath)) return;
    const client = new FrontDoorClient(onLoopback(this.url));
    const body = { adminToken: readFileSync(adminTokenPath, 'utf8').trim() };
    const session = await client.call({
      method: 'POST',
      path: '/api/session',
      body,
      timeoutMs: gracefulStopMs,
    });
    if (session.kind !== 'answer' || session.status !== 200) return;
    const { token } = session.body as OpenedSession;
    await client.call({ method: 'DELETE', path: '/api/balancing', token, timeoutMs: gracefulStopMs });
  }

  send(message: MessageToConsole): void {
    this.supervisor.send(name, message);
  }

  async stop(): Promise<void> {
    this.supervisor.close();
    await this.supervisor.stop([name], gracefulStopMs);
  }

  kill(): void {
    this.supervisor.killAll();
  }

  private get url(): string {
    const { listen } = this.parts;
    // `localhost` is also a name of a server that listens on all addresses.
    return `http://${['127.0.0.1', '0.0.0.0'].includes(listen) ? 'localhost' : listen}:${this.port}`;
  }

  private plan(): ProcessPlan {
    const { port } = this;
    const { state, listen, shopPort, onMessage } = this.parts;
    const ownCommand = findOwnCommand();
    const at = stateArgument(state.path);
    return {
      name,
      kind: 'console',
      port,
      command: process.execPath,
      args: ['--max-semi-space-size=1', join(repositoryRoot, 'dist/bundle/services/console/main.js')],
      environment: {
        PATH: process.env['PATH'] ?? '',
        HOME: process.env['HOME'] ?? '/',
        XDG_DATA_HOME: process.env['XDG_DATA_HOME'] ?? '',
        NODE_ENV: 'production',
        ...nodeEnvironment,
        [stateMarker]: state.id,
        TRISTATE_CONSOLE_ADDRESS: `${listen}:${port}`,
        TRISTATE_CONSOLE_SHOP_URL: `http://127.0.0.1:${shopPort}`,
        TRISTATE_CONSOLE_WHERE: 'local',
        TRISTATE_CONSOLE_STATE_FOLDER: state.path,
        TRISTATE_CONSOLE_RUNS_FOLDER: state.runsFolder,
        ...(ownCommand !== undefined && { TRISTATE_CONSOLE_COMMAND: ownCommand }),
        ...(at !== '' && { TRISTATE_CONSOLE_STATE_ARGUMENT: at }),
        TRISTATE_SECRETS_DIR: state.secretsFolder,
      },
      workingFolder: state.path,
      stopSignal: 'SIGTERM',
      startAttempts: 1,
      isReady: () => answersOk(port, '/healthz', listen),
      onMessage: (message) => onMessage(message as MessageToLauncher),
    };
  }
}
