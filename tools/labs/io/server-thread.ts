// A thread of an echo server. It blocks in system calls, so its own event loop never turns.
import { parentPort, workerData } from 'node:worker_threads';
import { loadLibc, Refused, type Libc } from '../shared/echo/libc.js';
import { acceptConnections, serveOneConnection } from './models/blocking.js';
import { serveByBusyPolling } from './models/busy-poll.js';
import { serveByEpoll } from './models/epoll.js';
import { serveByIoUring } from './models/io-uring.js';
import { serveByPoll } from './models/poll.js';
import type { ServerStart } from '../shared/echo/server-messages.js';
import type { Accepted, ThreadModel, ThreadPlan } from './thread-messages.js';
import { listenOnLoopback, SOCK_NONBLOCK, type Listener } from './sockets.js';

const tell = (message: ServerStart | Accepted): void => parentPort?.postMessage(message);

/** Calls `ready` after the system has accepted its first calls. */
type Serve = (libc: Libc, listener: Listener, ready: () => void) => never;
const models: Readonly<Record<ThreadModel, Serve>> = {
  blocking: (libc, listener, ready) =>
    acceptConnections(libc, listener, ready, (fd) => tell({ kind: 'accepted', fd })),
  'busy-poll': serveByBusyPolling,
  poll: serveByPoll,
  epoll: serveByEpoll,
  io_uring: serveByIoUring,
};

const plan = workerData as ThreadPlan;
try {
  const libc = await loadLibc();
  if (plan.kind === 'connection') serveOneConnection(libc, plan.fd);
  else {
    const listener = listenOnLoopback(libc, plan.port, plan.model === 'blocking' ? 0 : SOCK_NONBLOCK);
    models[plan.model](libc, listener, () => tell({ kind: 'ready', port: listener.port }));
  }
} catch (error) {
  if (!(error instanceof Refused)) throw error;
  tell({ kind: 'refused', refusal: error.refusal });
}
