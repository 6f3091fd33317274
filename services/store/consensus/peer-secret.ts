import { createHmac, timingSafeEqual } from 'node:crypto';
import type { Metadata } from '@grpc/grpc-js';

const key = 'x-member';

/**
 * Members prove in each call that they know the same secret. The proof is derived from it, so that the secret itself
 * never leaves the process.
 */
export class PeerSecret {
  private readonly proof: Buffer | undefined;

  /** @param secret undefined: everybody who reaches the port is a member */
  constructor(secret: string | undefined) {
    if (secret !== undefined)
      this.proof = createHmac('sha256', secret).update('member of the store').digest();
  }

  addTo(metadata: Metadata): Metadata {
    if (this.proof !== undefined) metadata.set(key, this.proof.toString('hex'));
    return metadata;
  }

  /** Whether the caller is a member. */
  accepts(metadata: Metadata): boolean {
    if (this.proof === undefined) return true;
    const given = Buffer.from(metadata.get(key)[0]?.toString() ?? '', 'hex');
    return given.length === this.proof.length && timingSafeEqual(given, this.proof);
  }
}
