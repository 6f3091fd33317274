import { createHash, createPrivateKey, createPublicKey, type KeyObject } from 'node:crypto';
import { isApplication } from './service-names.js';

/** The files that more than one service may get. The chart has the same rules in _keys.tpl; a test compares them. */
export const keyFiles = [
  'token-key',
  'token-public-key',
  'session-key',
  'admin-token',
  'admin-token-hash',
] as const;
export type KeyFile = (typeof keyFiles)[number];

/**
 * `separate`: only the service that logs users in can sign their tokens. `shared`: one key signs and verifies, as in
 * version 0.1. A shop keeps its layout, because a change ends all log-ins and sessions.
 */
export type KeyLayout = 'separate' | 'shared';

const signers = ['account', 'monolith'];

/** The keys that a service needs for bearer tokens and X-Session; none if it serves no users. */
export function userKeysOf(service: string, layout: KeyLayout): KeyFile[] {
  if (!isApplication(service)) return [];
  const signs = signers.includes(service);
  if (layout === 'shared') return ['token-key'];
  return signs ? ['token-key', 'token-public-key', 'session-key'] : ['token-public-key', 'session-key'];
}

/** All key files of a service. The admin token is the store's password; a hash suffices to recognize an operator. */
export function keyFilesOf(service: string, layout: KeyLayout): KeyFile[] {
  const usesStore = service === 'control-plane' || service === 'database-failover';
  return [...userKeysOf(service, layout), usesStore ? 'admin-token' : 'admin-token-hash'];
}

/** An Ed25519 key in PKCS #8, without its last 32 bytes, which are the seed. */
const pkcs8Prefix = Buffer.from('MC4CAQAwBQYDK2VwBCIEIA==', 'base64');

/** The Ed25519 key that `token-key` stands for. The seed is hexadecimal text, since Helm has no binary hashes. */
export function signingKeyOf(tokenKey: string): KeyObject {
  const seed = Buffer.from(createHash('sha256').update(tokenKey).digest('hex').slice(0, 32));
  return createPrivateKey({ key: Buffer.concat([pkcs8Prefix, seed]), format: 'der', type: 'pkcs8' });
}

/** The public key in PEM, from a signing key, a public key or a certificate. */
export function publicKeyOf(key: KeyObject | string): string {
  return createPublicKey(key).export({ type: 'spki', format: 'pem' }).toString();
}
