// The callers of one layer, in their own process. They report the end of each call.
import { connect } from 'node:net';
import { Frames } from '#channel/frames.js';
import { openSocketChannel } from '#channel/socket-channel.js';
import { InventoryService } from '#generated/tristate/inventory/v1/inventory.js';
import { RpcClient } from '#rpc/rpc-client.js';
import { type CallerReport, type ClientPlan, overloadCallers, patienceMs } from './layers.js';
import { TextClient } from './text-protocol.js';

const plan = JSON.parse(process.argv[2] ?? '') as ClientPlan;
const host = '127.0.0.1';
const maxTextBytes = 1_000;
/** Silence after which no further reply will arrive. */
const silenceMs = 300;
/** Stands for the missing deadline of the first layers. */
const endlessMs = 600_000;
const connections = 4;

function newInventory() {
  const client = new RpcClient({ host, port: plan.port, name: 'client', key: 'lab' });
  return client.proxy(InventoryService);
}

/** @returns a call that resolves to the argument of its reply */
function newCaller(): (argument: string) => Promise<string> {
  if (plan.layer === 'text' || plan.layer === 'frames') {
    const text = new TextClient();
    const frames = plan.layer === 'frames' ? [new Frames(maxTextBytes)] : [];
    openSocketChannel(connect(plan.port, host), [...frames, text]);
    return (argument) => text.call(argument);
  }
  const inventory = newInventory();
  return async (argument) => {
    const end = await inventory.quote({ skus: [argument] }, { remainingMs: endlessMs });
    return end.outcome === 'success' ? (end.reply.prices[0]?.sku ?? '') : end.outcome;
  };
}

/** The callers share one connection, and each has one call in flight. */
async function countReplies(callers: number, calls: number): Promise<CallerReport> {
  const call = newCaller();
  const ends: Array<'success' | 'failure' | 'timeout'> = new Array<'timeout'>(calls).fill('timeout');
  let next = 0;
  let lastReplyAtMs = performance.now();
  const callInTurn = async (): Promise<void> => {
    for (let number = next++; number < calls; number = next++) {
      ends[number] = (await call(String(number))) === String(number) ? 'success' : 'failure';
      lastReplyAtMs = performance.now();
    }
  };
  const silence = new Promise<void>((resolve) => {
    setInterval(() => {
      if (performance.now() - lastReplyAtMs > silenceMs) resolve();
    }, 20).unref();
  });
  await Promise.race([Promise.all(Array.from({ length: callers }, callInTurn)), silence]);
  return { ends, p50Ms: 0 };
}

async function countOutcomes(seconds: number): Promise<CallerReport> {
  const inventories = Array.from({ length: connections }, newInventory);
  const ends: Array<'success' | 'failure' | 'timeout'> = [];
  const waitsMs: number[] = [];
  const untilMs = performance.now() + seconds * 1_000;
  const remainingMs = plan.layer === 'ids' ? endlessMs : patienceMs;
  const callInTurn = async (inventory: ReturnType<typeof newInventory>): Promise<void> => {
    while (performance.now() < untilMs) {
      const number = ends.push('timeout') - 1;
      const startedAtMs = performance.now();
      const { outcome } = await inventory.quote({ skus: [String(number)] }, { remainingMs });
      ends[number] = outcome;
      waitsMs.push(performance.now() - startedAtMs);
    }
  };
  await Promise.all(
    inventories.flatMap((inventory) =>
      Array.from({ length: overloadCallers / connections }, () => callInTurn(inventory)),
    ),
  );
  return { ends, p50Ms: waitsMs.toSorted((one, other) => one - other)[waitsMs.length >> 1] ?? 0 };
}

process.once('disconnect', () => process.exit(0));
process.send?.(
  await (plan.part === 'replies' ? countReplies(plan.callers, plan.calls) : countOutcomes(plan.seconds)),
);
