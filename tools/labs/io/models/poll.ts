import type { Libc } from '../../shared/echo/libc.js';
import { acceptAll, echoOnce, type Listener } from '../sockets.js';

const POLLIN = 1;
const maxConnections = 20_000;

/** Each call of `poll` passes all connections to the system, which checks each of them. */
export function serveByPoll(libc: Libc, listener: Listener, ready: () => void): never {
  const buffer = Buffer.alloc(4_096);
  // struct pollfd: the connection, then two halves for the awaited and the occurred events.
  const polled = new Int32Array(2 * (maxConnections + 1));
  polled.set([listener.fd, POLLIN]);
  let count = 1;
  ready();
  for (;;) {
    let changed = libc.poll(polled, count, -1);
    // Backwards, since the last connection takes the place of a closed one.
    for (let index = count - 1; index >= 0 && changed > 0; index -= 1) {
      if ((polled[2 * index + 1] ?? 0) >>> 16 === 0) continue;
      changed -= 1;
      if (index === 0) {
        acceptAll(libc, listener, (fd) => polled.set([fd, POLLIN], 2 * count++));
      } else if (echoOnce(libc, polled[2 * index] ?? 0, buffer) === 'closed') {
        count -= 1;
        polled.copyWithin(2 * index, 2 * count, 2 * count + 2);
      }
    }
  }
}
