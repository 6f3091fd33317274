import { ProtocolError } from './errors.js';

/**
 * Code that reads from a `ByteSource`. It yields a number of bytes, and continues as soon as the source has them.
 * Messages of JRMP have no length, so only their reader finds the end, and no byte is read twice.
 */
export type Reading<Result> = Generator<number, Result, void>;

/** Bytes received so far, in chunks of any size. */
export class ByteSource {
  private joined = Buffer.alloc(0);
  private offset = 0;
  private waiting: Buffer[] = [];
  private waitingBytes = 0;
  private maxBytes = Infinity;
  private remainingBytes = Infinity;

  append(chunk: Buffer): void {
    this.waiting.push(chunk);
    this.waitingBytes += chunk.length;
  }

  /** Begins a message. A longer one is rejected before its bytes are collected. */
  limit(maxBytes: number): void {
    this.maxBytes = maxBytes;
    this.remainingBytes = maxBytes;
  }

  has(count: number): boolean {
    if (count > this.remainingBytes)
      throw new ProtocolError(`The message is longer than ${this.maxBytes} bytes.`);
    const joinedBytes = this.joined.length - this.offset;
    if (joinedBytes >= count) return true;
    if (joinedBytes + this.waitingBytes < count) return false;
    this.joined = Buffer.concat([this.joined.subarray(this.offset), ...this.waiting]);
    this.offset = 0;
    this.waiting = [];
    this.waitingBytes = 0;
    return true;
  }

  /** Bytes for which `has` returned true. They share the memory of the source. */
  take(count: number): Buffer {
    const start = this.offset;
    this.offset += count;
    this.remainingBytes -= count;
    return this.joined.subarray(start, this.offset);
  }

  takeByte(): number {
    this.remainingBytes -= 1;
    return this.joined.readUInt8(this.offset++);
  }
}
