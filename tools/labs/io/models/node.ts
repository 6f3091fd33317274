import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';

/** Node's own sockets: one event loop, which libuv builds on epoll, kqueue or completion ports. */
export async function serveByNode(port: number): Promise<number> {
  const server = createServer({ noDelay: true }, (socket) => {
    socket.on('error', () => socket.destroy());
    socket.on('data', (bytes) => socket.write(bytes));
  });
  server.listen({ port, host: '127.0.0.1', backlog: 4_096 });
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
}
