import type { Libc } from '../../shared/echo/libc.js';
import type { Listener } from '../sockets.js';
import { IoRing, operations } from './io-ring.js';

const bytesEach = 256;
const maxFd = 32_768;

/** The system itself reads and writes. The program gets finished operations, and submits the next ones. */
export function serveByIoUring(libc: Libc, listener: Listener, ready: () => void): never {
  const ring = new IoRing(libc);
  const { address } = libc.mapMemory(maxFd * bytesEach);
  const bufferOf = (fd: number): number => address + fd * bytesEach;
  const { accept, receive, send } = operations;
  ring.queue(accept, listener.fd);
  ready();
  for (;;) {
    ring.exchange((operation, fd, result) => {
      if (operation === accept) {
        if (result >= 0) ring.queue(receive, result, bufferOf(result), bytesEach);
        ring.queue(accept, fd);
      } else if (result <= 0) libc.close(fd);
      else if (operation === receive) ring.queue(send, fd, bufferOf(fd), result);
      else ring.queue(receive, fd, bufferOf(fd), bytesEach);
    });
  }
}
