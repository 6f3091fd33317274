import { createHmac, randomUUID } from 'node:crypto';
import { describe, expect, it, jest } from '@jest/globals';
import { publicKeyOf, signingKeyOf } from '#contract/key-files.js';
import { SessionPositions } from '#database/consistency/session-positions.js';
import { SessionTokens } from '#database/consistency/session-token.js';
import { Tokens } from './tokens.js';

describe('bearer tokens', () => {
  const key = 'k'.repeat(64);
  const principal = { accountId: randomUUID(), owner: 'alice' };
  const tokens = new Tokens(key);
  const nowS = Math.floor(Date.now() / 1000);
  const claims = { sub: principal.accountId, owner: 'alice', iss: 'tristate', iat: nowS, exp: nowS + 60 };

  const encode = (part: object): string => Buffer.from(JSON.stringify(part)).toString('base64url');
  const forge = (header: object, body: object, signingKey = key, hash = 'sha256'): string => {
    const signed = `${encode(header)}.${encode(body)}`;
    return `${signed}.${createHmac(hash, signingKey).update(signed).digest('base64url')}`;
  };
  const hs256 = { alg: 'HS256', typ: 'JWT' };

  it('identify their account', () => {
    expect(tokens.verify(tokens.issue(principal))).toEqual(principal);
    expect(tokens.verify(forge(hs256, claims))).toEqual(principal);
  });

  it("cause no warning of the JWT library in a service's log", () => {
    const emitWarning = jest.spyOn(process, 'emitWarning');
    const both = new Tokens(key, publicKeyOf(signingKeyOf(key)));
    expect(both.verify(both.issue(principal))).toEqual(principal);
    expect(emitWarning.mock.calls).toEqual([]);
    emitWarning.mockRestore();
  });

  it('can be verified with the public key, but not signed', () => {
    const publicKey = publicKeyOf(signingKeyOf(key));
    const verifier = new Tokens(undefined, publicKey);
    expect(verifier.verify(new Tokens(key, publicKey).issue(principal))).toEqual(principal);
    expect(() => verifier.issue(principal)).toThrow('no key that signs');
    for (const forged of [
      forge(hs256, claims, publicKey),
      `${encode({ alg: 'none' })}.${encode(claims)}.`,
      new Tokens('f'.repeat(64), publicKey).issue(principal),
    ])
      expect(verifier.verify(forged)).toEqual({ rejected: 'invalid' });
  });

  it('prove a former log-in of their owner, also after their expiry', () => {
    const expired = { ...claims, exp: nowS - 1 };
    expect(tokens.wasIssuedTo('alice', forge(hs256, claims))).toBe(true);
    expect(tokens.wasIssuedTo('alice', forge(hs256, expired))).toBe(true);
    expect(tokens.wasIssuedTo('bob', forge(hs256, expired))).toBe(false);
    expect(tokens.wasIssuedTo('alice', forge(hs256, expired, 'f'.repeat(64)))).toBe(false);
  });

  it('are rejected after their expiry', () => {
    expect(tokens.verify(forge(hs256, { ...claims, exp: nowS - 1 }))).toEqual({ rejected: 'expired' });
  });

  it('are valid for 15 minutes', () => {
    const [, body = ''] = tokens.issue(principal).split('.');
    const { iat, exp } = JSON.parse(Buffer.from(body, 'base64url').toString()) as {
      iat: number;
      exp: number;
    };
    expect(exp - iat).toBe(15 * 60);
  });

  it.each<[string, string]>([
    ['signed with another key', forge(hs256, claims, 'f'.repeat(64))],
    ['without a signature', `${encode({ alg: 'none' })}.${encode(claims)}.`],
    ['with the algorithm none and a signature', forge({ alg: 'none' }, claims)],
    ['of another algorithm', forge({ alg: 'HS512', typ: 'JWT' }, claims, key, 'sha512')],
    ['that never expires', forge(hs256, { ...claims, exp: undefined })],
    ['of another issuer', forge(hs256, { ...claims, iss: 'somebody' })],
    ['without an account', forge(hs256, { ...claims, sub: undefined })],
    ['whose account is not a UUID', forge(hs256, { ...claims, sub: "' OR 1 = 1" })],
    ['without an owner', forge(hs256, { ...claims, owner: undefined })],
    ['that is no token', 'no-token'],
    ['that is empty', ''],
  ])('are rejected %s', (_, token) => {
    expect(tokens.verify(token)).toEqual({ rejected: 'invalid' });
  });

  it('are not session tokens, although both are signed with the same secret', () => {
    const sessionTokens = new SessionTokens(key);
    const session = sessionTokens.issue({
      account: undefined,
      positions: new SessionPositions(0),
      wroteAtMs: 0,
    });
    expect(tokens.verify(session)).toEqual({ rejected: 'invalid' });
    expect(sessionTokens.read(tokens.issue(principal))).toBeUndefined();
  });

  it('are rejected if the body was changed', () => {
    const [header = '', body = '', signature = ''] = tokens.issue(principal).split('.');
    const changed = encode({
      ...(JSON.parse(Buffer.from(body, 'base64url').toString()) as object),
      owner: 'bob',
    });
    expect(tokens.verify([header, changed, signature].join('.'))).toEqual({ rejected: 'invalid' });
  });
});
