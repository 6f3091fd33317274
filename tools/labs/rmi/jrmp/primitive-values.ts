import type { JavaValue } from './java-values.js';

interface Primitive {
  readonly bytes: number;
  read(bytes: Buffer, offset: number): JavaValue;
  /** @returns the offset after the value */
  write(bytes: Buffer, value: JavaValue, offset: number): number;
}

/** The primitive types by their letter in class files. */
const primitives: Readonly<Record<string, Primitive>> = {
  B: {
    bytes: 1,
    read: (bytes, offset) => bytes.readInt8(offset),
    write: (bytes, value, offset) => bytes.writeInt8(Number(value), offset),
  },
  C: {
    bytes: 2,
    read: (bytes, offset) => String.fromCharCode(bytes.readUInt16BE(offset)),
    write: (bytes, value, offset) =>
      bytes.writeUInt16BE(typeof value === 'string' ? value.charCodeAt(0) : 0, offset),
  },
  D: {
    bytes: 8,
    read: (bytes, offset) => bytes.readDoubleBE(offset),
    write: (bytes, value, offset) => bytes.writeDoubleBE(Number(value), offset),
  },
  F: {
    bytes: 4,
    read: (bytes, offset) => bytes.readFloatBE(offset),
    write: (bytes, value, offset) => bytes.writeFloatBE(Number(value), offset),
  },
  I: {
    bytes: 4,
    read: (bytes, offset) => bytes.readInt32BE(offset),
    write: (bytes, value, offset) => bytes.writeInt32BE(Number(value), offset),
  },
  J: {
    bytes: 8,
    read: (bytes, offset) => bytes.readBigInt64BE(offset),
    write: (bytes, value, offset) => bytes.writeBigInt64BE(BigInt((value ?? 0) as bigint | number), offset),
  },
  S: {
    bytes: 2,
    read: (bytes, offset) => bytes.readInt16BE(offset),
    write: (bytes, value, offset) => bytes.writeInt16BE(Number(value), offset),
  },
  Z: {
    bytes: 1,
    read: (bytes, offset) => bytes[offset] !== 0,
    write: (bytes, value, offset) => bytes.writeUInt8(value === true ? 1 : 0, offset),
  },
};

export function isPrimitive(type: string): boolean {
  return type.length === 1 && Object.hasOwn(primitives, type);
}

export function primitiveBytes(type: string): number {
  return primitives[type]?.bytes ?? 0;
}

export function readPrimitive(type: string, bytes: Buffer, offset = 0): JavaValue {
  return primitives[type]?.read(bytes, offset) ?? null;
}

/** @returns the offset after the value */
export function writePrimitive(type: string, value: JavaValue, bytes: Buffer, offset: number): number {
  return primitives[type]?.write(bytes, value, offset) ?? offset;
}
