import { constants } from 'node:os';
import { demand, type Libc } from '../shared/echo/libc.js';

/** Numbers of Linux. */
const [AF_INET, SOCK_STREAM, SOL_SOCKET, SO_REUSEADDR] = [2, 1, 1, 2];
export const SOCK_NONBLOCK = 0o4000;
const addressBytes = 16;
/** The system reduces it to its own limit. */
const backlog = 4_096;

const { EAGAIN, EINTR } = constants.errno;

export interface Listener {
  readonly fd: number;
  readonly port: number;
}

/** @param port 0 for a free one */
export function listenOnLoopback(libc: Libc, port: number, flags = 0): Listener {
  const fd = demand('socket', libc.socket(AF_INET, SOCK_STREAM | flags, 0));
  demand('setsockopt', libc.setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, Int32Array.of(1), 4));
  // struct sockaddr_in: the family in the order of the machine, port and address in that of the network.
  const address = Buffer.alloc(addressBytes);
  address.writeUInt16LE(AF_INET);
  address.writeUInt16BE(port, 2);
  address.set([127, 0, 0, 1], 4);
  demand('bind', libc.bind(fd, address, addressBytes));
  demand('listen', libc.listen(fd, backlog));
  demand('getsockname', libc.getsockname(fd, address, Int32Array.of(addressBytes)));
  return { fd, port: address.readUInt16BE(2) };
}

/** Accepts all waiting connections, and returns at once. */
export function acceptAll(libc: Libc, { fd }: Listener, add: (accepted: number) => void): void {
  for (;;) {
    const accepted = libc.accept4(fd, null, null, SOCK_NONBLOCK);
    if (accepted < 0) return;
    add(accepted);
  }
}

export type Echo = 'echoed' | 'nothing-to-read' | 'closed';

/** Reads the available bytes of a connection once, and writes them back. */
export function echoOnce(libc: Libc, fd: number, buffer: Buffer): Echo {
  const bytes = libc.read(fd, buffer, buffer.length);
  if (bytes === -EAGAIN || bytes === -EINTR) return 'nothing-to-read';
  // The client reads each reply before its next message. A full socket therefore means a client that does not read.
  if (bytes > 0 && libc.write(fd, buffer, bytes) === bytes) return 'echoed';
  libc.close(fd);
  return 'closed';
}
