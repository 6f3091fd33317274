import { join } from 'node:path';
import { randomBytes } from 'node:crypto';
import { z } from 'zod';

import type { FrontDoorClient } from '#client/front-door-client.js';
import { openAccount } from '#client/open-account.js';
import { readJsonIfAllowed } from './state-files.js';
import { readJson, writeJson, type StateFolder } from './state-folder.js';

const usersSchema = z.array(z.object({ owner: z.string(), password: z.string() }));

/** User that is created at the first start, for trying the shop. */
export type SeededUser = z.infer<typeof usersSchema>[number];

const owners = ['alice', 'bob'];
const openingBalanceMinor = 10_000_000;
/** Includes the retries. On a busy machine, a password hash takes many seconds. */
const seedTimeoutMs = 120_000;

const usersPath = (state: StateFolder): string => join(state.secretsFolder, 'users.json');

export function readUsers(state: StateFolder): SeededUser[] {
  const content = readJson(usersPath(state));
  return content === undefined ? [] : usersSchema.parse(content);
}

const keptTokenSchema = z.object({ token: z.string(), issuedAtMs: z.number() });
const tokenPath = (state: StateFolder, owner: string): string =>
  join(state.secretsFolder, `token-of-${owner}.json`);

/** The token of the user's latest login by a command, unless it is older than `maxAgeMs`. */
export function readKeptToken(state: StateFolder, owner: string, maxAgeMs: number): string | undefined {
  const kept = keptTokenSchema.safeParse(readJsonIfAllowed(tokenPath(state, owner))).data;
  return kept !== undefined && Math.abs(Date.now() - kept.issuedAtMs) < maxAgeMs ? kept.token : undefined;
}

export function keepToken(state: StateFolder, owner: string, token: string): void {
  try {
    writeJson(tokenPath(state, owner), { token, issuedAtMs: Date.now() }, 0o600);
  } catch {
    // The folder is read-only, or the disk is full. The next command logs in again.
  }
}

function readOrMakeUsers(state: StateFolder): SeededUser[] {
  const known = readUsers(state);
  if (known.length > 0) return known;
  const users = owners.map((owner) => ({ owner, password: randomBytes(12).toString('base64url') }));
  writeJson(usersPath(state), users, 0o600);
  return users;
}

/** Opens the missing accounts of these users. */
export async function seedUsers(state: StateFolder, client: FrontDoorClient): Promise<SeededUser[]> {
  const users = readOrMakeUsers(state);
  await Promise.all(users.map((user) => openAccount(client, user, openingBalanceMinor, seedTimeoutMs)));
  return users;
}
