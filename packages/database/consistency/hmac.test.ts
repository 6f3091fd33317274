import { createHmac } from 'node:crypto';
import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { newHmac } from './hmac.js';

const bytes = fc.uint8Array({ maxLength: 200, size: 'max' }).map((array) => Buffer.from(array));

it("computes the same HMAC as Node's crypto, for keys and messages of any length", async () => {
  await fc.assert(
    fc.property(bytes, bytes, (key, message) => {
      expect(newHmac(key)(message)).toEqual(createHmac('sha256', key).update(message).digest());
    }),
  );
});
