import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createSecureContext } from 'node:tls';
import { z } from 'zod';
import type { StoreAccess } from '../store/store-access.js';
import { storeUrls } from './environment-values.js';
import { declareVariables } from './read-variables.js';

const optionalText = z.string().min(1).optional();

/** Environment variables for the replicated store, or for the etcd that replaces it. */
export const storeVariables = z.object({
  TRISTATE_STORE_URLS: storeUrls.optional(),
  TRISTATE_STORE_PREFIX: z
    .string()
    .regex(/^\S*\/$/, 'must end with /, and contain no spaces')
    .optional(),
  TRISTATE_STORE_USER: optionalText,
  TRISTATE_STORE_PASSWORD_FILE: optionalText,
  TRISTATE_STORE_CA_FILE: optionalText,
  TRISTATE_STORE_CERT_FILE: optionalText,
  TRISTATE_STORE_KEY_FILE: optionalText,
});

type StoreVariables = z.infer<typeof storeVariables>;

const readVariables = declareVariables(storeVariables.shape);

export const readOwnStoreAccess = (): StoreAccess | undefined => readStoreAccess(readVariables());

/** Undefined without a store. @throws Error if a file is unusable, or the variables contradict each other */
export function readStoreAccess(env: StoreVariables): StoreAccess | undefined {
  const { TRISTATE_STORE_URLS: urls, TRISTATE_STORE_USER: user, TRISTATE_STORE_PREFIX: prefix } = env;
  if (urls === undefined) return undefined;
  const password = readFile(env, 'TRISTATE_STORE_PASSWORD_FILE')?.toString().trim();
  if (user !== undefined && password === undefined)
    throw new Error('TRISTATE_STORE_USER is set, but TRISTATE_STORE_PASSWORD_FILE is missing');
  const ca = readFile(env, 'TRISTATE_STORE_CA_FILE', (pem) => new X509Certificate(pem.toString()));
  const certificate = readFile(env, 'TRISTATE_STORE_CERT_FILE', (cert) => createSecureContext({ cert }));
  const key = readFile(env, 'TRISTATE_STORE_KEY_FILE', (pem) =>
    createSecureContext({ cert: certificate, key: pem }),
  );
  if ((certificate === undefined) !== (key === undefined))
    throw new Error('A client certificate needs both TRISTATE_STORE_CERT_FILE and TRISTATE_STORE_KEY_FILE');
  const clear = urls.find((url) => !url.startsWith('https://'));
  if (clear !== undefined && (ca ?? certificate) !== undefined)
    throw new Error(`A certificate for the store is set, but ${clear} is not encrypted: use https://`);
  return { urls, user, password, prefix, tls: { ca, certificate, key } };
}

/** @param check throws if the content is wrong */
function readFile(
  env: StoreVariables,
  name: keyof StoreVariables & `${string}_FILE`,
  check?: (content: Buffer) => unknown,
): Buffer | undefined {
  const path = env[name];
  if (path === undefined) return undefined;
  try {
    const content = readFileSync(path);
    check?.(content);
    return content;
  } catch (cause) {
    const format = check === undefined ? '' : ' as a PEM file';
    throw new Error(`${name}: ${path} cannot be used${format} (${(cause as Error).message})`, { cause });
  }
}
