// First process of a pod of a load test. `kubectl exec` starts the sender beside it. The pod ends with that sender, so
// its Job completes even if the command that has created it was killed. An argument replaces its port.
import { createServer } from 'node:net';
import { lifelinePort } from './pod-messages.js';

/** Longer than the command waits for all pods of its Job. */
const maxWaitMs = 150_000;

const giveUp = setTimeout(() => process.exit(1), maxWaitMs);
createServer((sender) => {
  clearTimeout(giveUp);
  sender.on('error', () => undefined).on('close', () => process.exit(0));
  sender.resume();
}).listen(Number(process.argv[2] ?? lifelinePort), '127.0.0.1');
// The first process of a container has no default action for signals.
process.on('SIGTERM', () => process.exit(0));
