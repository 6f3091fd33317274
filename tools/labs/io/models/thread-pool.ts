import { loadReadInPool } from '../../shared/echo/libc.js';
import { listenOnLoopback, type Listener } from '../sockets.js';

/**
 * Each connection occupies a thread of libuv's pool, which sleeps in `read`. The pool has at most 1,024 threads, and one
 * waits for new connections. Any further connection would wait forever.
 */
export async function serveByThreadPool(port: number): Promise<number> {
  const { libc, wait } = await loadReadInPool();
  const listener = listenOnLoopback(libc, port);
  const serve = async (fd: number): Promise<void> => {
    const buffer = Buffer.alloc(4_096);
    for (;;) {
      const bytes = await wait.read(fd, buffer, buffer.length);
      if (bytes <= 0 || libc.write(fd, buffer, bytes) !== bytes) break;
    }
    libc.close(fd);
  };
  const accept = async ({ fd }: Listener): Promise<never> => {
    for (;;) {
      const accepted = await wait.accept4(fd, null, null, 0);
      if (accepted >= 0) void serve(accepted);
    }
  };
  void accept(listener);
  return listener.port;
}
