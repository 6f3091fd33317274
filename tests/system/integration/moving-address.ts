import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';

/** An address on loopback that follows a failover, as that of a managed service does. */
export class MovingAddress {
  private readonly sockets: Socket[] = [];
  private readonly server = createServer((near) => {
    const far = connect(this.targetPort, '127.0.0.1');
    for (const socket of [near, far]) this.sockets.push(socket.on('error', () => undefined));
    near.pipe(far).pipe(near);
  });

  /** @param targetPort where new connections lead */
  constructor(public targetPort: number) {}

  /** @returns the port of the address */
  async listen(): Promise<number> {
    await once(this.server.listen(0, '127.0.0.1'), 'listening');
    return (this.server.address() as AddressInfo).port;
  }

  /** The open connections stay open and never respond again, as if their machine had vanished. */
  silence(): void {
    for (const socket of this.sockets) socket.unpipe();
  }

  /** Ends the open connections, as a proxy does when their server loses its role. */
  disconnect(): void {
    for (const socket of this.sockets.splice(0)) socket.destroy();
  }

  close(): void {
    this.disconnect();
    this.server.close();
  }
}
