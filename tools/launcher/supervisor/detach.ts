import { spawn } from 'node:child_process';
import { closeSync } from 'node:fs';
import { join } from 'node:path';
import { json as readJsonStream } from 'node:stream/consumers';

import { Failure } from '#client/failure.js';
import type { RemoteTransport } from '#contract/choices.js';
import { repositoryRoot } from '../repository.js';
import { mallocEnvironment } from '../system/node-environment.js';
import { logTail, openLog } from './process-log.js';
import { openStateFolder } from '../state/state-folder.js';
import { noOwnValues, type OwnValues } from '../plan/values/own-values.js';

export interface DetachedOptions {
  readonly stage?: number;
  readonly own?: OwnValues;
  readonly port: number;
  readonly state: string;
  readonly json?: true;
  readonly transport?: RemoteTransport;
  readonly networkFaults?: true;
  readonly clockFaults?: true;
  readonly console: boolean;
  readonly consolePort?: number;
  readonly listen: string;
  readonly otlpEndpoint?: string;
  readonly store?: string;
  readonly external?: true;
}

type Message =
  | { readonly kind: 'line'; readonly text: string }
  | { readonly kind: 'failed'; readonly text: string }
  /** Description of the shop, for `--json`. */
  | { readonly kind: 'result'; readonly content: unknown }
  | { readonly kind: 'ready' };

/** True in a launcher that `up --detach` has started. */
export const startedDetached = process.send !== undefined;

/** The values that `up --detach` has read for this launcher. */
export function valuesOfStarter(): Promise<OwnValues> {
  return readJsonStream(process.stdin) as Promise<OwnValues>;
}

/** Sends a message to the command that started this launcher, while it is connected. */
export function tellStarter(message: Message): void {
  if (process.connected) process.send?.(message);
}

/**
 * Starts the launcher in the background, shows its progress, and resolves when the shop is ready.
 * @returns the description of the shop, with `--json`
 */
export async function startDetached(options: DetachedOptions): Promise<unknown> {
  const folder = openStateFolder(options.state);
  const logPath = join(folder.logsFolder, 'launcher.log');
  const log = openLog(logPath);
  const args = upArguments(options, folder.path);
  const child = spawn(process.execPath, args, {
    env: { ...mallocEnvironment, ...process.env },
    stdio: ['pipe', log, log, 'ipc'],
    detached: true,
  });
  closeSync(log);
  // Files of values may be pipes that only this process can read. If the launcher ends early, its log has the reason.
  child.stdin?.on('error', () => undefined).end(JSON.stringify(options.own ?? noOwnValues));
  const show = (text: string): void => {
    (options.json ? process.stderr : process.stdout).write(`${text}\n`);
  };
  let failure: string | undefined;
  let result: unknown;
  // An interrupt of the wait also stops the shop.
  const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
  const passOn = (name: NodeJS.Signals): void => void child.kill(name);
  for (const name of signals) process.on(name, passOn);
  const ready = await new Promise<boolean>((resolve) => {
    child.on('message', (message: Message) => {
      if (message.kind === 'ready') resolve(true);
      else if (message.kind === 'failed') failure = message.text;
      else if (message.kind === 'result') result = message.content;
      else show(message.text);
    });
    child.once('exit', () => resolve(false));
  });
  for (const name of signals) process.off(name, passOn);
  if (!ready) {
    throw new Failure(failure ?? `The shop did not start. The end of ${logPath}:\n${logTail(logPath)}`);
  }
  child.disconnect();
  child.unref();
  return result;
}

function upArguments(
  { console: hasConsole, consolePort, ...options }: DetachedOptions,
  state: string,
): string[] {
  const { stage, port, json, transport, networkFaults, listen, otlpEndpoint, store, external } = options;
  return [
    // After the start, the launcher has little to do. By default, V8 would keep its large young generation.
    '--max-semi-space-size=1',
    join(repositoryRoot, 'bootstrap/cli.mjs'),
    'up',
    '--values-of-starter',
    ...(stage === undefined ? [] : ['--stage', String(stage)]),
    ...['--port', String(port), '--state', state, '--listen', listen],
    ...(json ? ['--json'] : []),
    ...(transport === undefined ? [] : ['--transport', transport]),
    ...(networkFaults ? ['--network-faults'] : []),
    ...(options.clockFaults ? ['--clock-faults'] : []),
    ...(otlpEndpoint === undefined ? [] : ['--otlp-endpoint', otlpEndpoint]),
    ...(store === undefined ? [] : ['--store', store]),
    ...(external ? ['--external'] : []),
    ...(hasConsole ? [] : ['--no-console']),
    ...(consolePort === undefined ? [] : ['--console-port', String(consolePort)]),
  ];
}
