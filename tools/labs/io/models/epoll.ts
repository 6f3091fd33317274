import { demand, type Libc } from '../../shared/echo/libc.js';
import { acceptAll, echoOnce, type Listener } from '../sockets.js';

const [EPOLL_CTL_ADD, EPOLLIN] = [1, 1];
const maxEvents = 256;
/** struct epoll_event is packed on x86-64 alone. */
const [eventBytes, fdOffset] = process.arch === 'x64' ? [12, 4] : [16, 8];

/** The system remembers the connections, and each call returns only those with something to read. */
export function serveByEpoll(libc: Libc, listener: Listener, ready: () => void): never {
  const buffer = Buffer.alloc(4_096);
  const events = Buffer.alloc(maxEvents * eventBytes);
  const poller = demand('epoll_create1', libc.epoll_create1(0));
  const watch = (fd: number): void => {
    const event = Buffer.alloc(eventBytes);
    event.writeInt32LE(EPOLLIN);
    event.writeInt32LE(fd, fdOffset);
    demand('epoll_ctl', libc.epoll_ctl(poller, EPOLL_CTL_ADD, fd, event));
  };
  watch(listener.fd);
  ready();
  for (;;) {
    const ready = libc.epoll_wait(poller, events, maxEvents, -1);
    for (let index = 0; index < ready; index += 1) {
      const fd = events.readInt32LE(index * eventBytes + fdOffset);
      if (fd === listener.fd) acceptAll(libc, listener, watch);
      // A closed connection leaves the list by itself.
      else echoOnce(libc, fd, buffer);
    }
  }
}
