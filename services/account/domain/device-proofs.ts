import { createHmac, randomBytes } from 'node:crypto';
import { secretsEqual } from '#service-kit/auth/secrets.js';

/**
 * Proofs that a client has once known an owner's password (OWASP, "Slow Down Online Guessing Attacks with Device
 * Cookies"). A proof grants no access. It is signed, so each instance recognizes it without storing anything.
 */
export class DeviceProofs {
  constructor(private readonly key: string) {}

  issue(owner: string): string {
    return this.proofOf(owner, randomBytes(16).toString('base64url'));
  }

  isValid(owner: string, proof: string): boolean {
    const [nonce = ''] = proof.split('.');
    return secretsEqual(proof, this.proofOf(owner, nonce));
  }

  /** Returns the form in which an address is stored, so that the database and its backups name no address. */
  hashAddress(owner: string, address: string): string {
    return this.sign(['address', owner, address]);
  }

  private proofOf(owner: string, nonce: string): string {
    return `${nonce}.${this.sign(['device', owner, nonce])}`;
  }

  /** The signed text is no valid start of a JWT, so the key of the tokens can sign both. */
  private sign(parts: readonly string[]): string {
    return createHmac('sha256', this.key).update(JSON.stringify(parts)).digest('base64url');
  }
}
