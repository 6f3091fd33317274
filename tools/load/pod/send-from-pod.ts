// Runs one worker of a load in a pod, for the command at the other end of its input and output. Takes the port of the
// pod's first process.
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { describeError } from '#client/front-door-client.js';
import { reachTarget, requireTarget } from '../load-target.js';
import { forkWorker } from '../start-worker.js';
import { nowEpochMs, type FromPod, type ToPod } from './pod-messages.js';

/** The first process needs a moment to listen, and the cluster to apply its NetworkPolicies to a new pod. */
const maxRetryMs = 30_000;
const retryPauseMs = 250;

async function serve(lifelinePort: number): Promise<void> {
  const lifeline = await retry(async () => {
    const socket = connect(lifelinePort, '127.0.0.1');
    await once(socket, 'connect');
    return socket;
  });
  let host = '';
  for await (const line of createInterface({ input: process.stdin })) {
    const message = JSON.parse(line) as ToPod;
    switch (message.kind) {
      case 'reach':
        host = await retry(() => reach(message.url));
        send({ kind: 'reached' });
        break;
      case 'clock':
        send({ kind: 'clock', nowEpochMs: nowEpochMs() });
        break;
      case 'plan': {
        lifeline.once('data', () => send({ kind: 'evicted' }));
        const { ready, start } = forkWorker();
        Promise.all([ready, start({ ...message.plan, host }, send).ended]).catch(fail);
      }
    }
  }
}

/** @returns the address of the shop, so that no lookup of its name adds to the latency of a new connection */
async function reach(url: string): Promise<string> {
  // The right to create this pod proves the permission.
  const { host } = await reachTarget(requireTarget(url, true));
  return (await lookup(host, { family: 4 })).address;
}

async function retry<T>(work: () => Promise<T>): Promise<T> {
  const deadlineMs = performance.now() + maxRetryMs;
  for (;;) {
    try {
      return await work();
    } catch (error) {
      if (performance.now() > deadlineMs) throw error;
      await delay(retryPauseMs);
    }
  }
}

function send(message: FromPod): void {
  process.stdout.write(`${JSON.stringify(message)}\n`);
}

function fail(error: unknown): void {
  process.stderr.write(`${describeError(error)}\n`, () => process.exit(1));
}

// The worker ends with this process.
serve(Number(process.argv[2])).then(() => process.exit(0), fail);
