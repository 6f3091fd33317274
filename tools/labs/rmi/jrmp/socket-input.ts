import type { Socket } from 'node:net';
import { ByteSource, type Reading } from './byte-source.js';

export class ConnectionEnded extends Error {
  override readonly name = 'ConnectionEnded';
}

/** Reads messages from a socket. The socket stays paused between them, so that the sender has to wait. */
export class SocketInput {
  readonly source = new ByteSource();
  private wake: () => void = () => {};
  private error: Error | undefined;

  /** @param onChunk sees the bytes as they arrive */
  constructor(
    private readonly socket: Socket,
    private readonly onChunk: (chunk: Buffer) => void = () => {},
  ) {
    const wake = (): void => this.wake();
    socket.on('readable', wake).on('end', wake).on('close', wake);
    socket.on('error', (error) => {
      this.error = error;
      wake();
    });
  }

  /** @throws ConnectionEnded */
  async read<Result>(reading: Reading<Result>): Promise<Result> {
    for (let step = reading.next(); ; step = reading.next()) {
      if (step.done) return step.value;
      while (!this.source.has(step.value)) {
        const chunk = await this.nextChunk();
        this.onChunk(chunk);
        this.source.append(chunk);
      }
    }
  }

  private async nextChunk(): Promise<Buffer> {
    for (;;) {
      const chunk = this.socket.read() as Buffer | null;
      if (chunk !== null) return chunk;
      if (this.socket.readableEnded || this.socket.destroyed)
        throw new ConnectionEnded('The connection has ended.', { cause: this.error });
      await new Promise<void>((resolve) => {
        this.wake = resolve;
      });
    }
  }
}
