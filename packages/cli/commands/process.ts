import { setTimeout as delay } from 'node:timers/promises';
import type { Command } from 'commander';
import { actOnProcess } from '#client/processes-client.js';
import { maxSelfPauseMs, type SelfAct } from '#contract/console/pulse.js';
import { plainName } from '#input/names.js';
import { currentProcess, formerNameNotice } from '#contract/former-names.js';
import { withCleanup } from '#labs/host/cleanup.js';
import type { Release } from '#kube/release.js';
import { breakServer } from '#labs/host/server-fault.js';
import { addShopOptions, duration, printJson, type ShopOptions } from '../options.js';
import { findShop, type FoundShop } from '../find-shop.js';

interface PauseOptions extends ShopOptions {
  readonly seconds: number;
}

export function addProcess(program: Command): void {
  const process = program
    .command('process')
    .description('kill, pause or drain one process of the running shop');
  const add = (name: string, description: string): Command =>
    addShopOptions(
      process
        .command(name)
        .argument('<name>', 'process, for example inventory-2', readName)
        .description(description),
    );
  add('kill', 'kill a process at once; the launcher, compose or Kubernetes starts it again').action(
    (name: string, options: ShopOptions) => act(name, { act: 'kill' }, options),
  );
  add('pause', 'stop a process without closing its connections, and continue it later')
    .option('--seconds <number>', 'duration of the pause', duration(0.1, maxSelfPauseMs / 1_000, 's'), 5)
    .action((name: string, { seconds, ...options }: PauseOptions) =>
      act(name, { act: 'pause', forMs: Math.round(seconds * 1_000) }, options),
    );
  add('drain', 'send no more requests to a process').action(drain);
  add('undrain', 'send requests to a drained process again').action(drain);
}

function readName(text: string): string {
  const name = plainName(text);
  const current = currentProcess(name, []);
  if (current !== name) process.stderr.write(`! ${formerNameNotice(name, current)}\n`);
  return name;
}

async function act(name: string, act: SelfAct, options: ShopOptions): Promise<void> {
  if (options.release !== undefined) await actOnPod(currentProcess(name, []), act, options.release);
  else await actOnShop(name, act, options);
  report({ name, ...act }, options);
}

async function actOnPod(name: string, act: SelfAct, { pods }: Release): Promise<void> {
  if (act.act === 'kill') return pods.kill(name);
  await withCleanup(async (cleanup) => {
    cleanup.defer(await pods.pause(name, act.forMs));
    await delay(act.forMs);
  });
}

async function actOnShop(name: string, act: SelfAct, options: ShopOptions): Promise<void> {
  const shop = await findShop(options);
  const { adminToken } = shop;
  const server = currentProcess(name, []);
  if (isServer(server, shop)) return actOnServer(server, act, shop);
  const topology = await shop.control.topology();
  const known = topology.processes.map((one) => one.name);
  await actOnProcess(topology, currentProcess(name, known), { act, adminToken });
}

/** nginx, Redis and PostgreSQL, which only their launcher can signal. */
function isServer(name: string, { launched }: FoundShop): boolean {
  const process = launched?.run.processes.find((one) => one.name === name);
  return process !== undefined && process.kind !== 'service';
}

async function actOnServer(name: string, act: SelfAct, { launched }: FoundShop): Promise<void> {
  if (launched === undefined) return;
  // Also after Ctrl-C, a paused server must continue.
  await withCleanup(async (cleanup) => {
    cleanup.defer(await breakServer(launched.state, name, act.act));
    if (act.act === 'pause') await delay(act.forMs);
  });
}

async function drain(name: string, options: ShopOptions, command: Command): Promise<void> {
  const { members } = (await findShop(options)).control;
  const act = command.name() === 'drain' ? 'drain' : 'undrain';
  await members[act](name);
  report({ name, act }, options);
}

function report(done: { readonly name: string; readonly act: string }, { json }: ShopOptions): void {
  const verbs: Readonly<Record<string, string>> = { kill: 'killed', pause: 'paused', drain: 'drained' };
  if (json === true) printJson(done);
  else process.stdout.write(`${done.name}: ${verbs[done.act] ?? 'gets requests again'}\n`);
}
