// An event loop of a group: it reads, works and writes for the connections that the boss hands over.
import { Socket } from 'node:net';
import { parentPort } from 'node:worker_threads';
import { serveConnection } from './serve-connection.js';
import { readThreadId } from './thread-id.js';

parentPort?.on('message', (fd: number) =>
  serveConnection(new Socket({ fd, readable: true, writable: true })),
);
parentPort?.postMessage(readThreadId());
