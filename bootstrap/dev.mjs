// `npm run dev`: the shop and its console. After each change of a source file the project is built, and the processes whose
// code has changed are asked to end, one instance at a time; the launcher starts them again.
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';

import { requireNode } from './node-version.mjs';

requireNode();
const { listFiles, root } = await import('./folders.mjs');
const { prepareInspector } = await import('./inspect.mjs');
const { newProgress } = await import('./progress.mjs');
const { tell } = await import('./run-command.mjs');
const { setUp } = await import('./set-up.mjs');
const { ensureSystemParts } = await import('./system-parts.mjs');

const READY_TIMEOUT_MS = 20_000;

const progress = newProgress();
await setUp(progress, { verbose: true }).catch(tell);
await ensureSystemParts(progress).catch(tell);
// These modules need packages, which the set-up has just installed.
const { BUNDLES } = await import('./bundle.mjs');
const { watchSources } = await import('./watch-sources.mjs');

const { args, env } = await prepareInspector(process.argv.slice(2)).catch(tell);
const shop = spawn(
  process.execPath,
  ['--enable-source-maps', join(root, 'bootstrap/cli.mjs'), 'up', ...args],
  { stdio: 'inherit', env: { ...process.env, ...env } },
);
let isStopping = false;
for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(name, () => (isStopping = true));
// The terminal's Ctrl-C reaches the shop by itself; this process lives until it has stopped.
for (const name of ['SIGTERM', 'SIGHUP']) process.on(name, () => shop.kill(name));
shop.on('exit', (code) => process.exit(code ?? 1));

let known = readEntries();
await watchSources(() =>
  buildAndRestart().catch((error) => {
    if (!isStopping) progress.line(`! ${error.message}`);
  }),
);

async function buildAndRestart() {
  await setUp(progress);
  const before = known;
  known = readEntries();
  const changed = [...known.keys()].filter((service) => before.get(service) !== known.get(service));
  if (changed.length === 0) return;
  const { processes } = await status();
  for (const { name, pid } of processes) {
    if (!changed.some((service) => name === service || name.startsWith(`${service}-`))) continue;
    process.kill(pid, 'SIGINT');
    await progress.step(`restart ${name}`, () => restarted(name, pid));
  }
}

/**
 * The entry of each service's bundle. It contains a hash of the service's modules, and so differs when anything in
 * the service has changed. The console reads its page once.
 */
function readEntries() {
  const entries = new Map(
    listFiles(BUNDLES, 'main.js').map((path) => [
      path.split(/[/\\]/).at(-2),
      readFileSync(join(root, path), 'utf8'),
    ]),
  );
  const page = readFileSync(join(root, 'dist/console/index.html'), 'utf8');
  return entries.set('console', `${entries.get('console')}${page}`);
}

async function restarted(name, oldPid) {
  const deadline = performance.now() + READY_TIMEOUT_MS;
  while (performance.now() < deadline) {
    const found = (await status()).processes.find((process) => process.name === name);
    if (found && found.pid !== oldPid && found.state === 'ready') return;
    await delay(200);
  }
  throw new Error(`${name} is not ready after ${READY_TIMEOUT_MS / 1000} s; its log tells why`);
}

function status() {
  return new Promise((resolve, reject) => {
    const { values } = parseArgs({ args, options: { state: { type: 'string' } }, strict: false });
    const state = values.state === undefined ? [] : ['--state', values.state];
    const child = spawn(process.execPath, [join(root, 'bootstrap/cli.mjs'), 'status', '--json', ...state]);
    let output = '';
    child.stdout.on('data', (chunk) => (output += chunk));
    child.on('close', () => {
      try {
        resolve(JSON.parse(output));
      } catch (error) {
        reject(error);
      }
    });
  });
}
