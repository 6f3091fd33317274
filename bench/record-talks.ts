import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs, promisify } from 'node:util';
import type { RunState } from '#contract/console/runs.js';
import type { EvolveRun } from '#contract/evolve.js';
import { withCleanup } from '#hosts/cleanup.js';
import { findFreePorts } from '#launcher/ports.js';
import { repositoryRoot } from '#launcher/repository.js';

const usage = `Usage: npm run record-talks [-- --port NUMBER]

Grows a new shop from stage 1 to stage 10 under the console's simulated visitors, and runs the lab "cap" in it.
The talks show these runs when a live one fails. Takes about four minutes; stop other programs first.
`;
const folder = join(repositoryRoot, 'tools/console/page/recorded');
const pollIntervalMs = 1_000;
/** The visitors have placed orders by then, so that the first steps have data to keep. */
const warmUpMs = 10_000;

type ConsoleCall = <Result>(method: string, path: string, body?: object) => Promise<Result>;

export async function main(args: string[]): Promise<void> {
  const { values } = parseArgs({ args, options: { port: { type: 'string' }, help: { type: 'boolean' } } });
  if (values.help === true) return void process.stdout.write(usage);
  const port = values.port ?? String(await findFreePorts(1));
  await withCleanup(async (cleanup) => {
    const state = mkdtempSync(join(tmpdir(), 'tristate-talks-'));
    const tristate = async (...words: string[]): Promise<string> => {
      const command = [join(repositoryRoot, 'bootstrap/cli.mjs'), ...words, '--state', state];
      return (await promisify(execFile)(process.execPath, command)).stdout;
    };
    cleanup.defer(async () => {
      await tristate('down');
      rmSync(state, { recursive: true, force: true });
    });
    const started = JSON.parse(
      await tristate('up', '--detach', '--json', '--stage', '1', '--port', port),
    ) as {
      console: string;
      adminTokenFile: string;
    };
    const call = await openSession(started.console, readFileSync(started.adminTokenFile, 'utf8').trim());
    const renew = (): void => void call('POST', '/api/shop/traffic').catch(() => undefined);
    const traffic = setInterval(renew, pollIntervalMs).unref();
    await delay(warmUpMs);
    const run = JSON.parse(await tristate('evolve', '--to', '10', '--json')) as EvolveRun;
    clearInterval(traffic);
    save('evolve', { recordedAt: new Date().toISOString(), steps: run.steps });
    save('cap', await runLab(call, 'cap'));
  });
}

async function openSession(address: string, adminToken: string): Promise<ConsoleCall> {
  let token = '';
  const call: ConsoleCall = async <Result>(method: string, path: string, body?: object) => {
    const response = await fetch(new URL(path, address), {
      method,
      headers: { authorization: `Bearer ${token}`, ...(body && { 'content-type': 'application/json' }) },
      ...(body && { body: JSON.stringify(body) }),
    });
    const text = await response.text();
    if (!response.ok) throw new Error(`${method} ${path}: ${text}`);
    return JSON.parse(text || 'null') as Result;
  };
  ({ token } = await call<{ token: string }>('POST', '/api/session', { adminToken }));
  return call;
}

async function runLab(call: ConsoleCall, kind: string): Promise<RunState> {
  let run = await call<RunState>('POST', '/api/runs', { kind });
  while (run.state === 'running') {
    await delay(pollIntervalMs);
    run = await call<RunState>('GET', `/api/runs/${run.id}`);
  }
  if (run.state !== 'passed') throw new Error(`The lab ${kind} failed: ${JSON.stringify(run.events.at(-1))}`);
  return run;
}

function save(name: string, recording: object): void {
  const file = join(folder, `${name}.json`);
  writeFileSync(file, `${JSON.stringify(recording)}\n`);
  process.stdout.write(`Recorded ${file}. The console shows it after the next build.\n`);
}
