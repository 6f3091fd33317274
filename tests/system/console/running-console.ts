import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { codeSchema } from '#contract/console/session.js';
import { findFreePorts } from '#launcher/system/ports.js';
import { repositoryRoot } from '#launcher/repository.js';
import { waitUntil } from '../e2e/wait-until.js';

const startDeadlineMs = 20_000;

export interface ObservedShop {
  readonly url: string;
  readonly adminToken: string;
  readonly stateFolder: string;
}

interface StartOptions {
  readonly port?: number;
  /** The next console finds the runs of this one there. */
  readonly runsFolder?: string;
  /** As in a container: the console knows only the address of the shop. */
  readonly isRemote?: boolean;
}

export interface RunningConsole {
  readonly url: string;
  readonly pid: number;
  /** An address that opens an operator session, once. */
  readonly operatorUrl: () => Promise<string>;
  readonly stop: (signal?: NodeJS.Signals) => Promise<void>;
}

/** Starts the console as the launcher does, beside a shop that runs. */
export async function startConsole(shop: ObservedShop, options: StartOptions = {}): Promise<RunningConsole> {
  const { port = await findPort(), runsFolder = mkdtempSync(path.join(tmpdir(), 'tristate-runs-')) } =
    options;
  const url = `http://localhost:${port}`;
  const child = spawn(process.execPath, [path.join(repositoryRoot, 'dist/bundle/services/console/main.js')], {
    stdio: ['ignore', 'ignore', 'pipe'],
    env: {
      PATH: process.env['PATH'],
      NODE_ENV: 'production',
      TRISTATE_CONSOLE_ADDRESS: `127.0.0.1:${port}`,
      TRISTATE_CONSOLE_SHOP_URL: shop.url,
      TRISTATE_CONSOLE_WHERE: options.isRemote ? 'compose' : 'local',
      ...(!options.isRemote && { TRISTATE_CONSOLE_STATE_FOLDER: shop.stateFolder }),
      TRISTATE_CONSOLE_RUNS_FOLDER: runsFolder,
      TRISTATE_SECRETS_DIR: shop.stateFolder,
    },
  });
  const exit = once(child, 'exit');
  let errors = '';
  child.stderr.setEncoding('utf8').on('data', (text: string) => (errors += text));
  const isReady = async (): Promise<true | undefined> => {
    if (child.exitCode !== null) throw new Error(`the console ended with ${child.exitCode}: ${errors}`);
    const answer = await fetch(`${url}/healthz`).catch(() => undefined);
    return answer?.ok === true ? true : undefined;
  };
  await waitUntil('the start of the console', startDeadlineMs, isReady, () => errors);
  return {
    url,
    pid: child.pid ?? 0,
    operatorUrl: async () => {
      const headers = { authorization: `Bearer ${shop.adminToken}` };
      const answer = await fetch(`${url}/api/codes`, { method: 'POST', headers });
      return `${url}/#${codeSchema.parse(await answer.json()).code}`;
    },
    stop: async (signal = 'SIGTERM') => {
      child.kill(signal);
      await exit;
    },
  };
}

async function findPort(): Promise<number> {
  const [port = 0] = await findFreePorts(1);
  return port;
}
