import {
  classFlags,
  describeClass,
  JavaArray,
  JavaObject,
  newJavaObject,
  type JavaValue,
} from './java-values.js';
import { JavaException } from './errors.js';
import { objectIdBytes, objectIdOf, type ObjectId } from './remote-reference.js';

const writesObjects = classFlags.serializable | classFlags.writeMethod;
const text = 'Ljava/lang/String;';

const throwable = describeClass(
  'java.lang.Throwable',
  -3042686055658047285n,
  { detailMessage: text },
  null,
  writesObjects,
);
const exception = describeClass('java.lang.Exception', -3387516993124229948n, {}, throwable);
const remoteException = describeClass(
  'java.rmi.RemoteException',
  -5148567311918794206n,
  {},
  describeClass('java.io.IOException', 7818375828146090155n, {}, exception),
);
const runtimeException = describeClass('java.lang.RuntimeException', -7034897190745766939n, {}, exception);

/** Exceptions that a remote method can throw to Java. */
const exceptions = new Map(
  [
    exception,
    runtimeException,
    remoteException,
    describeClass('java.lang.IllegalArgumentException', -5365630128856068164n, {}, runtimeException),
    describeClass('java.rmi.NotBoundException', -1857741824849069317n, {}, exception),
    describeClass('java.rmi.AlreadyBoundException', 9218657361741657110n, {}, exception),
    describeClass('java.rmi.AccessException', 6314925228044966088n, {}, remoteException),
    describeClass('java.rmi.NoSuchObjectException', 6619395951570472985n, {}, remoteException),
    describeClass('java.rmi.UnmarshalException', 594380845140740218n, {}, remoteException),
  ].map((type) => [type.name, type] as const),
);

/** The object that Java throws. An error of JavaScript becomes a `RuntimeException`. */
export function exceptionToJava(error: unknown): JavaObject {
  if (!(error instanceof JavaException))
    return newJavaObject(runtimeException, {
      detailMessage: error instanceof Error ? error.message : String(error),
    });
  return newJavaObject(exceptions.get(error.className) ?? runtimeException, { detailMessage: error.detail });
}

/** Includes the messages of the causes, since Java's wrappers rarely name the reason. */
export function exceptionFromJava(value: JavaValue): JavaException {
  if (!(value instanceof JavaObject)) return new JavaException('java.lang.Throwable', null);
  const messages: string[] = [];
  const seen = new Set<JavaValue>();
  for (let each: JavaValue | undefined = value; each instanceof JavaObject && !seen.has(each);) {
    seen.add(each);
    const message = each.field('detailMessage');
    // An InvalidClassException names the class beside its message.
    const className = each.field('classname');
    if (each !== value) messages.push(each.className);
    if (typeof className === 'string') messages.push(className);
    if (typeof message === 'string') messages.push(message);
    each = each.field('detail') ?? each.field('cause');
  }
  return new JavaException(value.className, messages.length === 0 ? null : messages.join(': '));
}

const number = describeClass('java.lang.Number', -8742448824652078965n);
const boxes = {
  boolean: describeClass('java.lang.Boolean', -3665804199014368530n, { value: 'Z' }),
  double: describeClass('java.lang.Double', -9172774392245257468n, { value: 'D' }, number),
  int: describeClass('java.lang.Integer', 1360826667806852920n, { value: 'I' }, number),
  long: describeClass('java.lang.Long', 4290774380558885855n, { value: 'J' }, number),
} as const;

/** The object for a primitive value where Java expects an object. */
export function boxOf(value: boolean | number | bigint, type: keyof typeof boxes): JavaObject {
  return newJavaObject(boxes[type], { value });
}

const arrayList = describeClass(
  'java.util.ArrayList',
  8683452581122892189n,
  { size: 'I' },
  null,
  writesObjects,
);

export function newArrayList(elements: readonly JavaValue[]): JavaObject {
  const capacity = Buffer.alloc(4);
  capacity.writeInt32BE(elements.length);
  return newJavaObject(arrayList, { size: elements.length }, { [arrayList.name]: [capacity, ...elements] });
}

const uid = describeClass('java.rmi.server.UID', 1086053664494604050n, {
  count: 'S',
  time: 'J',
  unique: 'I',
});
const objId = describeClass('java.rmi.server.ObjID', -6386392263968365220n, {
  objNum: 'J',
  space: 'Ljava/rmi/server/UID;',
});
const objIds = describeClass('[Ljava.rmi.server.ObjID;', -8713620060265225090n);
const byteArray = describeClass('[B', -5984413125824719648n);
const vmid = describeClass('java.rmi.dgc.VMID', -538642295484486218n, {
  addr: '[B',
  uid: 'Ljava/rmi/server/UID;',
});
const lease = describeClass('java.rmi.dgc.Lease', -5713411624328831948n, {
  value: 'J',
  vmid: 'Ljava/rmi/dgc/VMID;',
});

/** @param bytes as in a call: unique, time, count */
function uidToJava(bytes: Buffer): JavaObject {
  return newJavaObject(uid, {
    unique: bytes.readInt32BE(),
    time: bytes.readBigInt64BE(4),
    count: bytes.readInt16BE(12),
  });
}

function uidFromJava(value: JavaValue | undefined): Buffer {
  const bytes = Buffer.alloc(14);
  if (!(value instanceof JavaObject)) return bytes;
  bytes.writeInt32BE(Number(longOf(value.field('unique')) & 0xffffffffn) | 0);
  bytes.writeBigInt64BE(longOf(value.field('time')), 4);
  bytes.writeUInt16BE(Number(longOf(value.field('count')) & 0xffffn), 12);
  return bytes;
}

/** A strange class may have any value in this field. */
function longOf(value: JavaValue | undefined): bigint {
  return typeof value === 'bigint' || Number.isInteger(value)
    ? BigInt.asIntN(64, BigInt(value as bigint))
    : 0n;
}

export function objectIdsToJava(ids: readonly ObjectId[]): JavaArray {
  return new JavaArray(
    objIds,
    ids.map((id) => {
      const bytes = Buffer.from(id, 'hex');
      return newJavaObject(objId, { objNum: bytes.readBigInt64BE(), space: uidToJava(bytes.subarray(8)) });
    }),
  );
}

export function objectIdsFromJava(value: JavaValue | undefined): ObjectId[] {
  if (!(value instanceof JavaArray) || Buffer.isBuffer(value.elements)) return [];
  return value.elements.flatMap((each) => {
    if (!(each instanceof JavaObject)) return [];
    const bytes = Buffer.alloc(objectIdBytes);
    bytes.writeBigInt64BE(longOf(each.field('objNum')));
    uidFromJava(each.field('space')).copy(bytes, 8);
    return [objectIdOf(bytes)];
  });
}

/** A client process that holds references: address and UID as hexadecimal digits. */
export type ClientId = string & { readonly brand: 'ClientId' };

export function clientIdOf(bytes: Buffer): ClientId {
  return bytes.toString('hex') as ClientId;
}

export function leaseToJava(client: ClientId, durationMs: number): JavaObject {
  const bytes = Buffer.from(client, 'hex');
  const addr = new JavaArray(byteArray, bytes.subarray(0, -14));
  const process = newJavaObject(vmid, { addr, uid: uidToJava(bytes.subarray(-14)) });
  return newJavaObject(lease, { value: BigInt(durationMs), vmid: process });
}

export function clientToJava(client: ClientId): JavaValue {
  return leaseToJava(client, 0).field('vmid') ?? null;
}

/** @returns nothing if the client leaves the choice of its id to the server */
export function clientFromJava(value: JavaValue | undefined): ClientId | undefined {
  if (!(value instanceof JavaObject)) return undefined;
  const addr = value.field('addr');
  const bytes = addr instanceof JavaArray && Buffer.isBuffer(addr.elements) ? addr.elements : Buffer.alloc(0);
  return clientIdOf(Buffer.concat([bytes, uidFromJava(value.field('uid'))]));
}
