import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { publicKeyOf, signingKeyOf, userKeysOf, type KeyFile } from '#contract/key-files.js';
import { serviceNamePattern } from '#contract/declarations.js';
import type { ServiceName } from '#contract/service-names.js';
import { json } from './environment-values.js';
import { declareVariables } from './read-variables.js';

/** The secrets of one service. It has only those keys that it uses. */
export abstract class Secrets {
  /** Signs users' bearer tokens. Without `tokenPublicKey` it also verifies them. */
  abstract readonly tokenKey?: string | undefined;
  /** Verifies users' bearer tokens; in PEM. */
  abstract readonly tokenPublicKey?: string | undefined;
  /** Authenticates X-Session. */
  abstract readonly sessionKey?: string | undefined;
  /** Identifies this service to the gRPC servers of the others. */
  abstract readonly serviceKey: string;
  /** SHA-256 in hexadecimal of every service's key. */
  abstract readonly callers: Readonly<Record<ServiceName, string>>;
  /** SHA-256 in hexadecimal. */
  abstract readonly adminTokenHash: string;
}

export abstract class AuthConfig {
  /** The folder with this service's keys, each in a file. Default: TRISTATE_SECRETS_DIR. */
  abstract readonly secretsFolder: string;
}

export type AuthOptions = Partial<AuthConfig>;

const readVariables = declareVariables({ TRISTATE_SECRETS_DIR: z.string().min(1) });

export const readAuthConfig = ({ secretsFolder }: AuthOptions): AuthConfig => ({
  secretsFolder: secretsFolder ?? readVariables().TRISTATE_SECRETS_DIR,
});

/** @throws Error that names a missing or invalid file */
export function readSecrets(directory: string, service: ServiceName): Secrets {
  const needed = userKeysOf(service, existsSync(join(directory, 'token-public-key')) ? 'separate' : 'shared');
  const read = (name: KeyFile): string | undefined =>
    needed.includes(name) ? readSecret(directory, name) : undefined;
  const tokenKey = read('token-key');
  return {
    tokenKey,
    tokenPublicKey: needed.includes('token-public-key') ? readPublicKey(directory, tokenKey) : undefined,
    sessionKey: read('session-key') ?? tokenKey,
    serviceKey: readSecret(directory, 'service-key'),
    callers: readCallers(directory),
    adminTokenHash: readAdminTokenHash(directory),
  };
}

function readPublicKey(directory: string, tokenKey: string | undefined): string {
  const path = join(directory, 'token-public-key');
  let publicKey: string;
  try {
    publicKey = publicKeyOf(readFileSync(path, 'utf8'));
  } catch (cause) {
    throw new Error(`${path} must be a public key or a certificate in PEM`, { cause });
  }
  if (tokenKey !== undefined && publicKey !== publicKeyOf(signingKeyOf(tokenKey)))
    throw new Error(
      `${path} does not belong to token-key: take both from one output of \`tristate secrets\``,
    );
  return publicKey;
}

function readAdminTokenHash(directory: string): string {
  const path = join(directory, 'admin-token-hash');
  if (!existsSync(path))
    return createHash('sha256').update(readSecret(directory, 'admin-token')).digest('hex');
  const hash = /^[0-9a-f]{64}\b/i.exec(readSecret(directory, 'admin-token-hash'))?.[0];
  if (hash === undefined) throw new Error(`${path} must be the SHA-256 of the admin token in hexadecimal`);
  return hash.toLowerCase();
}

const callersSchema = z.record(z.string().regex(serviceNamePattern), z.string().regex(/^[0-9a-f]{64}$/));

function readCallers(directory: string): Secrets['callers'] {
  const path = join(directory, 'callers.json');
  let text: string;
  try {
    text = readFileSync(path, 'utf8');
  } catch (cause) {
    throw new Error(`${path} cannot be read: it says who may call`, { cause });
  }
  const parsed = json.pipe(callersSchema).safeParse(text);
  if (!parsed.success) throw new Error(`${path} must be {SERVICE: SHA-256 of its key in hexadecimal}`);
  return parsed.data;
}

/** Shorter secrets were typed by a person, not generated. */
const minSecretLength = 32;

function readSecret(directory: string, name: string): string {
  const path = join(directory, name);
  let secret: string;
  try {
    secret = readFileSync(path, 'utf8').trim();
  } catch (cause) {
    throw new Error(`The secret ${path} cannot be read`, { cause });
  }
  if (secret.length < minSecretLength) {
    throw new Error(
      `The secret ${path} is shorter than ${minSecretLength} characters; generate a random one`,
    );
  }
  return secret;
}
