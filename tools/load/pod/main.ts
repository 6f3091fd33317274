// First process of a pod of a load test. `kubectl exec` starts the sender beside it. The pod ends with that sender, so
// its Job completes even if the command that has created it was killed. An argument replaces its port.
import { createServer, type Socket } from 'node:net';
import { lifelinePort } from './pod-messages.js';

/** Longer than the command waits for all pods of its Job. */
const maxWaitMs = 150_000;

const giveUp = setTimeout(() => process.exit(1), maxWaitMs);
let connected: Socket | undefined;
createServer((sender) => {
  clearTimeout(giveUp);
  connected = sender;
  sender.on('error', () => undefined).on('close', () => process.exit(0));
  sender.resume();
}).listen(Number(process.argv[2] ?? lifelinePort), '127.0.0.1');
// The first process of a container has no default action for signals. An evicted pod warns its sender and keeps
// running, so that the command can start another pod before this load ends.
process.on('SIGTERM', () => (connected === undefined ? process.exit(0) : connected.write('evicted\n')));
