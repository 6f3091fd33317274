import type { Libc } from '../../shared/echo/libc.js';
import { echoOnce, type Listener } from '../sockets.js';

/** One thread waits for new connections, and hands each to a thread of its own. */
export function acceptConnections(
  libc: Libc,
  listener: Listener,
  ready: () => void,
  handOver: (fd: number) => void,
): never {
  ready();
  for (;;) {
    const accepted = libc.accept4(listener.fd, null, null, 0);
    if (accepted >= 0) handOver(accepted);
  }
}

/** The thread sleeps in `read` until its connection brings bytes. */
export function serveOneConnection(libc: Libc, fd: number): void {
  const buffer = Buffer.alloc(4_096);
  while (echoOnce(libc, fd, buffer) !== 'closed');
}
