import { createDecoder, createSigner, createVerifier } from 'fast-jwt';
import { z } from 'zod';
import { signingKeyOf } from '#contract/key-files.js';

/** The owner of a bearer token. */
export interface Principal {
  readonly accountId: string;
  readonly owner: string;
}

const lifetimeMs = 15 * 60_000;
const issuer = 'tristate';

const claims = z.object({ sub: z.uuid(), owner: z.string() });

const decode = createDecoder();

export type Sign = (principal: Principal) => string;

/** For a process that checks no tokens. The verifier of `Tokens` prints a warning about its cache. */
export function newSigner(tokenKey: string, hasPublicKey: boolean): Sign {
  const key = hasPublicKey ? signingKeyOf(tokenKey).export({ type: 'pkcs8', format: 'pem' }) : tokenKey;
  const sign = createSigner({
    key,
    algorithm: hasPublicKey ? 'EdDSA' : 'HS256',
    expiresIn: lifetimeMs,
    iss: issuer,
  });
  return ({ accountId, owner }) => sign({ sub: accountId, owner });
}

type Check = (token: string) => unknown;

/** Each key has one algorithm, so that the public key is never accepted as the secret of an HMAC. */
function newCheck(key: string, algorithm: 'EdDSA' | 'HS256'): Check {
  return createVerifier({
    key,
    algorithms: [algorithm],
    allowedIss: issuer,
    requiredClaims: ['sub', 'exp'],
    // Orders reuse few tokens. A cached result is still checked for expiry.
    cache: 1000,
  }) as Check;
}

/**
 * Signs and checks users' bearer tokens: JWTs that are valid for 15 minutes. They are signed with Ed25519 in a shop
 * that has a public key, and otherwise with HMAC-SHA256.
 */
export class Tokens {
  private readonly sign: Sign | undefined;
  private readonly checks: Check[] = [];

  /** @param key undefined in a service that may not sign */
  constructor(key: string | undefined, publicKey?: string) {
    this.sign = key === undefined ? undefined : newSigner(key, publicKey !== undefined);
    if (publicKey !== undefined) this.checks.push(newCheck(publicKey, 'EdDSA'));
    if (key !== undefined) this.checks.push(newCheck(key, 'HS256'));
  }

  issue(principal: Principal): string {
    if (this.sign === undefined) throw new Error('This service has no key that signs tokens');
    return this.sign(principal);
  }

  /** The principal of a token, or the reason why it is not accepted. */
  verify(token: string): Principal | { rejected: 'expired' | 'invalid' } {
    for (const check of this.checks) {
      try {
        const { sub, owner } = claims.parse(check(token));
        return { accountId: sub, owner };
      } catch (error) {
        if (error instanceof Error && 'code' in error && error.code === 'FAST_JWT_EXPIRED')
          return { rejected: 'expired' };
      }
    }
    return { rejected: 'invalid' };
  }

  /** True if the shop has issued this token to `owner`, even if it has expired. */
  wasIssuedTo(owner: string, token: string): boolean {
    const principal = this.verify(token);
    if (!('rejected' in principal)) return principal.owner === owner;
    // The verifier checks the signature before the expiry.
    return principal.rejected === 'expired' && claims.safeParse(decode(token)).data?.owner === owner;
  }

  /** The account of a valid token. */
  accountOf(token: string): string | undefined {
    const principal = this.verify(token);
    return 'rejected' in principal ? undefined : principal.accountId;
  }
}
