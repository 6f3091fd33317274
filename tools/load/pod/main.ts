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
// Process 1 of a container ignores SIGTERM unless it has a handler. When Kubernetes evicts the pod, notify the sender
// (the process that generates the load) and keep running. The command that runs the load test can then start another
// pod before this pod's load ends.
process.on('SIGTERM', () => (connected === undefined ? process.exit(0) : connected.write('evicted\n')));
