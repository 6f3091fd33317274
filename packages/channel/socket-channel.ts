import type { Socket } from 'node:net';
import { ByteChannel, type ChannelOptions, type Transport } from './byte-channel.js';
import type { Handler } from './handler.js';

/** Up to here, copying the chunks into one is cheaper than passing each to the operating system. */
const maxCopiedBytes = 64 * 1024;
/** Time for the peer to read the last bytes before its connection is reset. */
const maxEndMs = 1_000;

/** A channel over a connected socket, which belongs to the channel from now on. */
export function openSocketChannel(
  socket: Socket,
  handlers: readonly Handler[],
  options: ChannelOptions = {},
): ByteChannel {
  // The channel collects the messages of a turn itself. Nagle's algorithm would only delay them.
  socket.setNoDelay(true);
  const noteSent = (): void => channel.noteSent();
  const channel = new ByteChannel(new SocketTransport(socket, noteSent), handlers, options);
  let failure: Error | undefined;
  socket.on('data', (bytes: Buffer) => channel.receive(bytes));
  socket.on('error', (error) => (failure = error));
  socket.on('close', () => channel.noteClosed(failure));
  return channel;
}

class SocketTransport implements Transport {
  constructor(
    private readonly socket: Socket,
    private readonly noteSent: () => void,
  ) {}

  get unsentBytes(): number {
    return this.socket.writableLength;
  }

  write(chunks: readonly Uint8Array[]): void {
    const [first] = chunks;
    if (first === undefined) return;
    const bytes = chunks.reduce((sum, { length }) => sum + length, 0);
    if (chunks.length === 1) this.socket.write(first, this.noteSent);
    else if (bytes <= maxCopiedBytes) this.socket.write(Buffer.concat(chunks, bytes), this.noteSent);
    else {
      this.socket.cork();
      for (const chunk of chunks) this.socket.write(chunk, this.noteSent);
      this.socket.uncork();
    }
  }

  pause(): void {
    this.socket.pause();
  }

  resume(): void {
    this.socket.resume();
  }

  end(): void {
    this.socket.destroySoon();
    const timer = setTimeout(() => this.socket.destroy(), maxEndMs).unref();
    this.socket.once('close', () => clearTimeout(timer));
  }

  destroy(): void {
    this.socket.destroy();
  }
}
