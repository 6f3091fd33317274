import { ByteWriter } from './byte-writer.js';
import type { Reading } from './byte-source.js';
import { ProtocolError } from './errors.js';
import type { JavaMethod } from './java-method.js';
import type { JavaValue } from './java-values.js';
import { decodeModifiedUtf8 } from './modified-utf8.js';
import type { ObjectReader } from './object-reader.js';
import { ObjectWriter } from './object-writer.js';
import type { SocketInput } from './socket-input.js';
import { objectIdBytes, objectIdOf, type ObjectId } from './remote-reference.js';

/** The first byte of a message (RMI specification, 10.2). */
export const messages = { call: 0x50, result: 0x51, ping: 0x52, pingAck: 0x53, gcAck: 0x54 } as const;
export const protocols = { stream: 0x4b, singleCall: 0x4c, accepted: 0x4e, rejected: 0x4f } as const;
export const results = { value: 1, exception: 2 } as const;

export const greeting = Buffer.from('JRMI\0\x02', 'latin1');

export const uidBytes = 14;

export interface Endpoint {
  readonly host: string;
  readonly port: number;
}

export interface CallHead {
  readonly id: ObjectId;
  /** The number of a method of the registry, or -1. */
  readonly operation: number;
  readonly hash: bigint;
}

const callHeadBytes = objectIdBytes + 12;

export function* takeBytes({ source }: SocketInput, count: number): Reading<Buffer> {
  if (!source.has(count)) yield count;
  return Buffer.from(source.take(count));
}

export function* readEndpoint(input: SocketInput): Reading<Endpoint> {
  const length = (yield* takeBytes(input, 2)).readUInt16BE();
  const host = decodeModifiedUtf8(yield* takeBytes(input, length));
  return { host, port: (yield* takeBytes(input, 4)).readInt32BE() };
}

export function endpointToBytes({ host, port }: Endpoint): Buffer {
  return new ByteWriter().shortText(host).uint32(port).finish();
}

export function* readCallHead(reader: ObjectReader): Reading<CallHead> {
  yield* reader.header();
  const head = yield* reader.blockData(callHeadBytes);
  return {
    id: objectIdOf(head.subarray(0, objectIdBytes)),
    operation: head.readInt32BE(objectIdBytes),
    hash: head.readBigInt64BE(objectIdBytes + 4),
  };
}

export function* readArguments(reader: ObjectReader, { parameters }: JavaMethod): Reading<JavaValue[]> {
  const values: JavaValue[] = [];
  for (const type of parameters) values.push(yield* reader.value(type));
  return values;
}

export function callToBytes(
  { id, operation, hash }: CallHead,
  { parameters }: JavaMethod,
  values: readonly JavaValue[],
): Buffer {
  const writer = new ObjectWriter(messages.call).blockData(Buffer.from(id, 'hex'));
  writer.value('I', operation).value('J', hash);
  for (const [index, type] of parameters.entries()) writer.value(type, values[index] ?? null);
  return writer.finish();
}

/** @param uid identifies the result, so that the client can acknowledge the references in it */
export function resultToBytes(uid: Buffer, kind: number, type: string, value: JavaValue): Buffer {
  const writer = new ObjectWriter(messages.result).value('B', kind).blockData(uid);
  if (type !== 'V') writer.value(type, value);
  return writer.finish();
}

export interface CallResult {
  readonly uid: Buffer;
  readonly isException: boolean;
  readonly value: JavaValue;
}

export function* readResult(reader: ObjectReader, type: string): Reading<CallResult> {
  yield* reader.header();
  const head = Buffer.from(yield* reader.blockData(1 + uidBytes));
  const isException = head[0] === results.exception;
  if (!isException && head[0] !== results.value)
    throw new ProtocolError(`The result has the unknown kind ${head[0]}.`);
  const uid = head.subarray(1);
  if (isException) return { uid, isException, value: yield* reader.value('L') };
  return { uid, isException, value: type === 'V' ? null : yield* reader.value(type) };
}
