// The server of one layer, in its own process. It reports its port, and on request the calls whose work it completed.
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { Frames } from '#channel/frames.js';
import { openSocketChannel } from '#channel/socket-channel.js';
import { InventoryService, type QuoteReply } from '#generated/tristate/inventory/v1/inventory.js';
import type { IncomingCall } from '#rpc/definition.js';
import { RpcServer } from '#rpc/rpc-server.js';
import { type ServerPlan, workMs, workOf } from './layers.js';
import { TextServer } from './text-protocol.js';

const plan = JSON.parse(process.argv[2] ?? '') as ServerPlan;
const maxTextBytes = 1_000;
/** Calls whose work is complete. */
const effects: number[] = [];

const wait = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

interface Work {
  readonly call: number;
  begin(): void;
}

/** The usual queue of a server: it works on all calls in their order, whether their callers still wait or not. */
const queue: Work[] = [];
let isBusy = false;

function beginNext(): void {
  const next = isBusy ? undefined : queue.shift();
  if (next === undefined) return;
  isBusy = true;
  next.begin();
}

async function workInTurn(call: number, signal: AbortSignal): Promise<void> {
  await new Promise<void>((begin, reject) => {
    const work = { call, begin };
    queue.push(work);
    if (plan.layer === 'cancel')
      signal.addEventListener('abort', () => {
        const place = queue.indexOf(work);
        if (place < 0) return;
        queue.splice(place, 1);
        reject(new Error('cancelled'));
      });
    beginNext();
  });
  await work(call);
  isBusy = false;
  beginNext();
}

async function work(call: number): Promise<void> {
  await wait(workMs);
  effects.push(call);
}

async function quote(
  { skus: [sku = ''] }: { skus: string[] },
  { signal }: IncomingCall,
): Promise<QuoteReply> {
  if (plan.part === 'replies') await wait(workOf(Number(sku)));
  else if (plan.layer === 'not-begun') await work(Number(sku));
  else await workInTurn(Number(sku), signal);
  return { prices: [{ sku, priceMinor: 1 }] };
}

async function listen(): Promise<number> {
  if (plan.layer === 'text' || plan.layer === 'frames') {
    const greet = async (argument: string): Promise<string> => {
      await wait(workOf(Number(argument)));
      return argument;
    };
    const server = createServer((socket) => {
      const frames = plan.layer === 'frames' ? [new Frames(maxTextBytes)] : [];
      openSocketChannel(socket, [...frames, new TextServer(greet)]);
    }).listen(0, '127.0.0.1');
    await once(server, 'listening');
    return (server.address() as AddressInfo).port;
  }
  const server = new RpcServer({
    name: 'server',
    callers: { identify: (key) => key, mayCall: () => true },
    // Without "not begun" the protocol accepts every call, which then waits in the queue above.
    maxRunning: plan.layer === 'not-begun' ? 1 : 100_000,
    reportError: () => undefined,
  });
  server.add(InventoryService, { quote });
  return server.listen('127.0.0.1', 0);
}

process.on('message', () => process.send?.(effects));
// The lab has ended.
process.once('disconnect', () => process.exit(0));
process.send?.(await listen());
