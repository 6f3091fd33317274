import { ProtocolError } from './errors.js';
import {
  classFlags,
  describeClass,
  JavaObject,
  newJavaObject,
  type ClassDescription,
  type JavaValue,
} from './java-values.js';
import { decodeModifiedUtf8 } from './modified-utf8.js';
import { ByteWriter } from './byte-writer.js';

/** Java's `ObjID` as 44 hexadecimal digits: a number, and the time and process of its creation. */
export type ObjectId = string & { readonly brand: 'ObjectId' };
export const objectIdBytes = 22;

export function objectIdOf(bytes: Buffer): ObjectId {
  return bytes.toString('hex') as ObjectId;
}

/** The same in each process. */
export const wellKnownIds = { registry: wellKnownId(0), garbageCollection: wellKnownId(2) } as const;

function wellKnownId(number: number): ObjectId {
  const bytes = Buffer.alloc(objectIdBytes);
  bytes.writeBigInt64BE(BigInt(number));
  return objectIdOf(bytes);
}

/** The address of a remote object. */
export interface RemoteReference {
  readonly host: string;
  readonly port: number;
  readonly id: ObjectId;
  /** Names of its remote interfaces, or of a class that Java's `rmic` has generated. */
  readonly interfaces: readonly string[];
}

const writesObjects = classFlags.serializable | classFlags.writeMethod;
const remoteObject = describeClass(
  'java.rmi.server.RemoteObject',
  -3215090123894869218n,
  {},
  null,
  writesObjects,
);
const invocationHandler = describeClass(
  'java.rmi.server.RemoteObjectInvocationHandler',
  2n,
  {},
  remoteObject,
);
const proxy = describeClass('java.lang.reflect.Proxy', -2222568056686623797n, {
  h: 'Ljava/lang/reflect/InvocationHandler;',
});

/** The object that Java receives in place of a remote object. */
export function stubOf({ host, port, id, interfaces }: RemoteReference): JavaObject {
  const address = new ByteWriter().shortText('UnicastRef').shortText(host).uint32(port);
  address.raw(Buffer.from(id, 'hex')).byte(0);
  const handler = newJavaObject(invocationHandler, {}, { [remoteObject.name]: [address.finish()] });
  const type: ClassDescription = {
    ...{ name: 'proxy', serialVersionUid: 0n, flags: classFlags.serializable, fields: [] },
    superClass: proxy,
    interfaces: ['java.rmi.Remote', ...interfaces],
  };
  return newJavaObject(type, { h: handler });
}

/** @returns nothing if the value is no stub of a remote object */
export function referenceOf(value: JavaValue | undefined): RemoteReference | undefined {
  if (!(value instanceof JavaObject)) return undefined;
  const { interfaces } = value.type;
  const handler = interfaces === undefined ? value : value.field('h');
  const [address] = handler instanceof JavaObject ? handler.annotationOf(remoteObject.name) : [];
  if (!Buffer.isBuffer(address)) return undefined;
  const names = interfaces?.filter((name) => name !== 'java.rmi.Remote');
  return { ...parseAddress(address), interfaces: names ?? [value.className] };
}

function parseAddress(bytes: Buffer): Omit<RemoteReference, 'interfaces'> {
  let offset = 0;
  const kind = text();
  // The second kind may have a factory for sockets: an object, so the block ends after the port.
  if (kind === 'UnicastRef2') offset += 1;
  else if (kind !== 'UnicastRef')
    throw new ProtocolError(`The remote object has a reference of the unknown kind ${kind}.`);
  const host = text();
  if (bytes.length < offset + 4 + objectIdBytes)
    throw new ProtocolError('The remote object requires sockets of its own, for example TLS.');
  const id = bytes.subarray(offset + 4, offset + 4 + objectIdBytes);
  return { host, port: bytes.readInt32BE(offset), id: objectIdOf(id) };

  function text(): string {
    const start = offset + 2;
    offset = start + (bytes.length < start ? 0 : bytes.readUInt16BE(offset));
    return decodeModifiedUtf8(bytes.subarray(start, offset));
  }
}
