import type { JavaValue } from './java-values.js';
import { writeModifiedUtf8 } from './modified-utf8.js';
import { writePrimitive } from './primitive-values.js';

const firstBytes = 512;
const maxPrimitiveBytes = 8;

/** Collects a message in one buffer, which grows. Many small buffers take longer than the call itself. */
export class ByteWriter {
  private bytes = Buffer.allocUnsafe(firstBytes);
  private length = 0;

  get size(): number {
    return this.length;
  }

  clear(): void {
    this.length = 0;
  }

  byte(value: number): this {
    this.reserve(1);
    this.bytes[this.length++] = value;
    return this;
  }

  uint16(value: number): this {
    this.reserve(2);
    this.length = this.bytes.writeUInt16BE(value, this.length);
    return this;
  }

  uint32(value: number): this {
    this.reserve(4);
    this.length = this.bytes.writeUInt32BE(value, this.length);
    return this;
  }

  raw(bytes: Buffer): this {
    this.reserve(bytes.length);
    this.length += bytes.copy(this.bytes, this.length);
    return this;
  }

  primitive(type: string, value: JavaValue): this {
    this.reserve(maxPrimitiveBytes);
    this.length = writePrimitive(type, value, this.bytes, this.length);
    return this;
  }

  /** A string with its length, as `DataOutput.writeUTF` writes it. */
  shortText(text: string): this {
    const start = this.length;
    const bytes = this.uint16(0).text(text);
    if (bytes > 0xffff) throw new RangeError(`A name has at most 65535 bytes, and this one ${bytes}.`);
    this.bytes.writeUInt16BE(bytes, start);
    return this;
  }

  longText(text: string): this {
    const start = this.length;
    const bytes = this.uint32(0).uint32(0).text(text);
    this.bytes.writeUInt32BE(bytes, start + 4);
    return this;
  }

  /** @returns the number of bytes */
  private text(text: string): number {
    this.reserve(3 * text.length);
    const start = this.length;
    this.length = writeModifiedUtf8(text, this.bytes, start);
    return this.length - start;
  }

  /** The bytes so far. They share the memory of the writer. */
  finish(): Buffer {
    return this.bytes.subarray(0, this.length);
  }

  private reserve(count: number): void {
    const needed = this.length + count;
    if (needed <= this.bytes.length) return;
    const larger = Buffer.allocUnsafe(Math.max(needed, 2 * this.bytes.length));
    this.bytes.copy(larger, 0, 0, this.length);
    this.bytes = larger;
  }
}
