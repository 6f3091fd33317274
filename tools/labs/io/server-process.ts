// An echo server with one model. Its first thread stays free, so that it can report the usage of the process.
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import type { ModelName } from './io-models.js';
import { answerLab } from '../shared/echo/answer-lab.js';
import { Refused } from '../shared/echo/libc.js';
import { serveByNode } from './models/node.js';
import { serveByThreadPool } from './models/thread-pool.js';
import type { Refusal, ServerStart } from '../shared/echo/server-messages.js';
import type { Accepted, ThreadPlan } from './thread-messages.js';

const [, , name = 'node', portText = '0'] = process.argv;
const model = name as ModelName;
const port = Number(portText);
const counterpartOfKqueue = process.platform === 'linux' ? 'epoll' : 'node';

function startThread(plan: ThreadPlan): void {
  const thread = new Worker(join(import.meta.dirname, 'server-thread.js'), { workerData: plan });
  thread.on('message', (message: ServerStart | Accepted) => {
    if (message.kind === 'accepted') startThread({ kind: 'connection', fd: message.fd });
    else process.send?.(message);
  });
}

switch (model) {
  case 'node':
    process.send?.(await start(serveByNode));
    break;
  case 'thread-pool':
    process.send?.(await start(serveByThreadPool));
    break;
  case 'kqueue':
    // On macOS, libuv uses it for the model `node`.
    process.send?.(refuse({ code: 'other-system', call: 'kqueue', counterpart: counterpartOfKqueue }));
    break;
  default:
    startThread({ kind: 'model', model, port });
}

async function start(serve: (port: number) => Promise<number>): Promise<ServerStart> {
  try {
    return { kind: 'ready', port: await serve(port) };
  } catch (error) {
    if (error instanceof Refused) return refuse(error.refusal);
    const { syscall: call = 'listen', code: errno = String(error) } = error as NodeJS.ErrnoException;
    return refuse({ code: 'system-call', call, errno });
  }
}

function refuse(refusal: Refusal): ServerStart {
  return { kind: 'refused', refusal };
}

answerLab();
