import { randomBytes } from 'node:crypto';
import { connect, type Socket } from 'node:net';

export type EchoOutcome = 'right' | 'wrong' | 'missing';

const messageBytes = 64;
/** Messages begin anywhere in these bytes, so that replies to different messages differ. */
const randomPool = randomBytes(65_536);

export function newMessage(): Buffer {
  const start = Math.floor(Math.random() * (randomPool.length - messageBytes));
  return randomPool.subarray(start, start + messageBytes);
}

/** One connection, with at most one message in flight. */
export class EchoConnection {
  /** Or closed again, if the server has rejected it. */
  readonly connected: Promise<void>;
  private readonly socket: Socket;
  private expected: Buffer = Buffer.alloc(0);
  private received = 0;
  private isRight = true;
  private finish: ((outcome: EchoOutcome) => void) | undefined;

  constructor(port: number) {
    this.socket = connect({ port, host: '127.0.0.1', noDelay: true });
    this.socket.on('data', (bytes: Buffer) => this.compare(bytes));
    this.connected = new Promise((resolve) => {
      this.socket.once('connect', resolve).once('close', resolve);
    });
    this.socket.on('error', () => undefined).on('close', () => this.giveUp());
  }

  giveUp(): void {
    this.finish?.('missing');
  }

  get localPort(): number | undefined {
    return this.socket.localPort;
  }

  async echo(message: Buffer): Promise<EchoOutcome> {
    if (this.socket.destroyed) return 'missing';
    this.expected = message;
    this.received = 0;
    this.isRight = true;
    return new Promise((resolve) => {
      this.finish = resolve;
      this.socket.write(message);
    });
  }

  close(): void {
    this.socket.resetAndDestroy();
  }

  private compare(bytes: Buffer): void {
    const expected = this.expected.subarray(this.received, this.received + bytes.length);
    this.isRight &&= expected.equals(bytes);
    this.received += bytes.length;
    if (this.received >= this.expected.length) this.finish?.(this.isRight ? 'right' : 'wrong');
  }
}
