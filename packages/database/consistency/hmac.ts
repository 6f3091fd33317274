import { hash } from 'node:crypto';

/** SHA-256 hashes its input in blocks of this size. */
const blockBytes = 64;

/**
 * Returns a function that computes the HMAC-SHA256 of a message, as defined in RFC 2104. Node's `createHmac` computes
 * the same HMAC, but sets up an OpenSSL context for each message. The set-up takes longer than hashing a short message,
 * and a read with `X-Session` needs two HMACs.
 */
export function newHmac(key: Buffer): (message: Buffer) => Buffer {
  const paddedKey = Buffer.alloc(blockBytes);
  paddedKey.set(key.length > blockBytes ? hash('sha256', key, 'buffer') : key);
  const innerPad = paddedKey.map((byte) => byte ^ 0x36);
  const outerPad = paddedKey.map((byte) => byte ^ 0x5c);
  return (message) => sha256(outerPad, sha256(innerPad, message));
}

function sha256(...parts: Uint8Array[]): Buffer {
  // Ask `hash` for a string, which `Buffer.from` copies into Node's preallocated buffer pool. That is faster than
  // asking for a buffer, because `hash` would allocate new memory for it.
  return Buffer.from(hash('sha256', Buffer.concat(parts), 'binary'), 'binary');
}
