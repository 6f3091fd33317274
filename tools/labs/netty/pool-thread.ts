// A thread of a pool: it does the work of messages, without their connections.
import { parentPort } from 'node:worker_threads';
import { workOn } from './message-work.js';

parentPort?.on('message', (bytes: Uint8Array) => {
  workOn(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length));
  parentPort?.postMessage('done');
});
