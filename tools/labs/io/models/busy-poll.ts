import type { Libc } from '../../shared/echo/libc.js';
import { acceptAll, echoOnce, type Listener } from '../sockets.js';

/** Non-blocking calls without a selector: the loop tries to read each connection again and again. */
export function serveByBusyPolling(libc: Libc, listener: Listener, ready: () => void): never {
  const buffer = Buffer.alloc(4_096);
  const connections = new Set<number>();
  ready();
  for (;;) {
    acceptAll(libc, listener, (fd) => connections.add(fd));
    for (const fd of connections) if (echoOnce(libc, fd, buffer) === 'closed') connections.delete(fd);
  }
}
