import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { ByteSource, type Reading } from './byte-source.js';
import { ProtocolError } from './errors.js';
import type { JavaValue } from './java-values.js';
import { defaultStreamLimits, ObjectReader, type StreamLimits } from './object-reader.js';
import { toPlain } from './plain-value.js';
import { fromJavaClient, fromJavaServer, gadgetChain } from './recorded-messages-for-test.js';
import { readCallHead, readResult } from './transport.js';

class EndOfMessage extends Error {}

/** Gives the bytes to the reader in chunks. */
function read<Result>(
  bytes: Buffer,
  chunkBytes: number,
  start: (reader: ObjectReader) => Reading<Result>,
  limits: StreamLimits = defaultStreamLimits,
): Result {
  const source = new ByteSource();
  const reading = start(new ObjectReader(source, limits));
  let offset = 0;
  for (let step = reading.next(); ; step = reading.next()) {
    if (step.done) {
      expect(offset).toBeGreaterThanOrEqual(bytes.length);
      return step.value;
    }
    while (!source.has(step.value)) {
      if (offset >= bytes.length) throw new EndOfMessage();
      source.append(bytes.subarray(offset, offset + chunkBytes));
      offset += chunkBytes;
    }
  }
}

function* readUser(reader: ObjectReader): Reading<JavaValue> {
  yield* readCallHead(reader);
  return yield* reader.value('LUser;');
}

function* readObject(reader: ObjectReader): Reading<JavaValue> {
  yield* reader.header();
  return yield* reader.value('Ljava/lang/Object;');
}

const vip = {
  ...{ class: 'Vip', name: 'vip', yes: true, letter: '中', half: 0.5, quarter: 0.25, small: -3, tiny: -4 },
  ...{ big: '-9223372036854775808', bytes: '01ff', numbers: [1, -2], names: ['x', null, 'x'] },
  ...{ emoji: '😀\0é', fixed: [5, 6], level: 'GOLD', list: ['a', 1, 2, 3.5, 'c'], map: { k: 7 } },
  ...{ self: { cycle: 'Vip' }, shared: ['x', null, 'x'], since: '1970-01-01T00:00:00.000Z' },
  ...{ tree: ['a', 'b'], type: 'java.lang.String' },
};

test.each([1, 2, 7, 100_000])(
  'objects of unknown classes are readable in chunks of %i bytes',
  (chunkBytes) => {
    const message = fromJavaClient.sayHelloToSubclass.subarray(1);
    expect(toPlain(read(message, chunkBytes, readUser))).toEqual(vip);
  },
);

test('a message that ends early never has a value', () => {
  const message = fromJavaClient.sayHelloToSubclass.subarray(1);
  const ends = Array.from({ length: message.length }, (_, length) => {
    try {
      return read(message.subarray(0, length), 100_000, readUser);
    } catch (error) {
      return error instanceof EndOfMessage;
    }
  });
  expect(ends.filter((end) => end !== true)).toEqual([]);
});

test('a changed message has a value that can be printed, or a clear error', async () => {
  const message = fc.constantFrom(fromJavaClient.sayHelloToSubclass, fromJavaClient.dirty.subarray(15));
  const changes = fc.array(fc.tuple(fc.nat(2_000), fc.nat(255)), { minLength: 1, maxLength: 6 });
  const property = fc.property(message, changes, (original, changed) => {
    const bytes = Buffer.from(original.subarray(1));
    for (const [at, byte] of changed) bytes[at % bytes.length] = byte;
    try {
      JSON.stringify(toPlain(read(bytes, 100_000, readUser)));
    } catch (error) {
      if (!(error instanceof ProtocolError || error instanceof EndOfMessage)) throw error;
    }
  });
  await fc.assert(property, { numRuns: 2_000 });
});

test('the exception of a Java server has its class and message', () => {
  const { isException, value } = read(fromJavaServer.notBound.subarray(1), 1_000, (reader) =>
    readResult(reader, 'V'),
  );
  expect(isException).toBe(true);
  expect(toPlain(value)).toMatchObject({ class: 'java.rmi.NotBoundException', detailMessage: 'nix' });
});

/** `class A {}`: description, flags, no field, no annotation, no superclass. */
const emptyClass = '72 0001 41 0000000000000000 02 0000 78 70';
const objectArray = `72 0013 ${Buffer.from('[Ljava.lang.Object;').toString('hex')} 0000000000000000 02 0000 78 70`;

test.each([
  ['no stream of objects', 'dead beef', 'no stream of Java objects'],
  ['an unknown tag', 'aced0005 6f', 'unknown tag 0x6f'],
  ['a reference to nothing', 'aced0005 71 007e0005', 'does not contain'],
  ['a negative handle', 'aced0005 71 00000000', 'does not contain'],
  ['an object without a class', 'aced0005 73 70', 'without a class'],
  [
    'a class that is its own superclass',
    'aced0005 73 72 0001 41 0000000000000000 02 0000 78 71 007e0000',
    'does not describe',
  ],
  ['a class that is an object', `aced0005 73 ${emptyClass} 73 71 007e0001`, 'does not describe'],
  [
    'a field of an unknown type',
    'aced0005 73 72 0001 41 0000000000000000 02 0001 51 0001 61',
    'unknown type',
  ],
  ['an array of 2 GB', `aced0005 75 ${objectArray} 7fffffff`, 'longer than 1048576 bytes'],
  ['an array of negative length', `aced0005 75 ${objectArray} ffffffff`, 'length -1'],
  ['a string of 16 exabytes', 'aced0005 7c ffffffffffffffff', 'longer than 1048576 bytes'],
  ['an array that is none', `aced0005 75 ${emptyClass} 00000001`, 'not an array'],
  [
    'data that only its class can read',
    'aced0005 73 72 0001 41 0000000000000000 04 0000 78 70',
    'Only the class A',
  ],
  ['a failure of the sender', 'aced0005 7b', 'sender failed'],
])('%s is rejected', (_name, text, message) => {
  const bytes = Buffer.from(text.replaceAll(' ', ''), 'hex');
  // The first object of the second case is complete; the next one is not.
  const start = text.includes('73 71 007e0001')
    ? function* (reader: ObjectReader): Reading<JavaValue> {
        yield* readObject(reader);
        return yield* reader.value('L');
      }
    : readObject;
  expect(() => read(bytes, 100_000, start)).toThrow(message);
});

test('a gadget chain is data: the host of a URL is a text', () => {
  const [[url, value]] = toPlain(read(gadgetChain, 7, readObject)) as [[object, string]];
  expect(url).toMatchObject({ class: 'java.net.URL', host: 'gadget.invalid' });
  expect(value).toBe('x');
});

test('nested objects are rejected at the limit, and cycles are no nesting', () => {
  const array = Buffer.from(`75${objectArray.replaceAll(' ', '')}00000001`, 'hex');
  const again = Buffer.from('7571007e000000000001', 'hex');
  const nested = (depth: number): Buffer =>
    Buffer.concat([
      Buffer.from('aced0005', 'hex'),
      array,
      ...Array.from({ length: depth - 1 }, () => again),
      Buffer.of(0x70),
    ]);
  expect(toPlain(read(nested(200), 100_000, readObject))).toHaveLength(1);
  expect(() => read(nested(201), 100_000, readObject)).toThrow('deeper than 200 levels');
  const cycle = Buffer.concat([Buffer.from('aced0005', 'hex'), array, Buffer.from('71007e0001', 'hex')]);
  expect(toPlain(read(cycle, 1, readObject))).toEqual([{ cycle: '[Ljava.lang.Object;' }]);
});

test('objects that share their parts a million times stay small as text', () => {
  const head = Buffer.from(`aced000575${objectArray.replaceAll(' ', '')}00000002`, 'hex');
  // Each array contains a new one and a second reference to it: 2 to the power of 100 paths.
  const parts: Buffer[] = [];
  for (let level = 1; level < 100; level++) parts.push(Buffer.from('7571007e000000000002', 'hex'));
  parts.push(Buffer.from('7070', 'hex'));
  for (let level = 99; level >= 1; level--) {
    const handle = Buffer.alloc(5, 0x71);
    handle.writeUInt32BE(0x7e0001 + level, 1);
    parts.push(handle);
  }
  const value = read(Buffer.concat([head, ...parts]), 100_000, readObject);
  expect(JSON.stringify(toPlain(value)).length).toBeLessThan(200_000);
});
