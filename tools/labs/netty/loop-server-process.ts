// An echo server with one of the thread models. Its first thread is the only loop, or the boss of the others.
import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { answerLab } from '../shared/echo/answer-lab.js';
import { demand, loadLibc, Refused } from '../shared/echo/libc.js';
import type { ServerStart } from '../shared/echo/server-messages.js';
import { moreThreads, type EventLoop, type LoopModel } from './loop-models.js';
import { serveConnection } from './serve-connection.js';
import { readThreadId } from './thread-id.js';
import { WorkPool } from './work-pool.js';

interface Loop extends EventLoop {
  readonly ports: number[];
  readonly serve: (socket: Socket) => void;
}

const models: Readonly<Record<LoopModel, () => Loop[] | Promise<Loop[]>>> = {
  one: () => [{ thread: readThreadId(), ports: [], serve: (socket) => serveConnection(socket) }],
  pool() {
    const pool = new WorkPool(moreThreads);
    const serve = (socket: Socket): void => serveConnection(socket, (message) => pool.run(message));
    return [{ thread: readThreadId(), ports: [], serve }];
  },
  groups: () => Promise.all(Array.from({ length: moreThreads }, startLoop)),
};

/** Starts a thread with an event loop, which gets a second descriptor of each of its connections. */
async function startLoop(): Promise<Loop> {
  const libc = await loadLibc();
  const worker = new Worker(join(import.meta.dirname, 'loop-thread.js'));
  const [thread] = (await once(worker, 'message')) as [number];
  const serve = (socket: Socket): void => {
    // Node has no public name for the descriptor.
    const { fd } = (socket as unknown as { readonly _handle: { readonly fd: number } })._handle;
    worker.postMessage(demand('dup', libc.dup(fd)));
    // Closes the first descriptor. The connection stays open until the second is closed as well.
    socket.destroy();
  };
  return { thread, ports: [], serve };
}

async function start(model: LoopModel): Promise<ServerStart> {
  try {
    const loops = await models[model]();
    let accepted = 0;
    const server = createServer({ noDelay: true, pauseOnConnect: model === 'groups' }, (socket) => {
      const loop = loops[accepted++ % loops.length];
      loop?.ports.push(socket.remotePort ?? 0);
      loop?.serve(socket);
    }).listen({ port: 0, host: '127.0.0.1', backlog: 4_096 });
    await once(server, 'listening');
    answerLab({ loops: () => loops.map(({ thread, ports }): EventLoop => ({ thread, ports })) });
    return { kind: 'ready', port: (server.address() as AddressInfo).port };
  } catch (error) {
    if (!(error instanceof Refused)) throw error;
    return { kind: 'refused', refusal: error.refusal };
  }
}

process.send?.(await start(process.argv[2] as LoopModel));
