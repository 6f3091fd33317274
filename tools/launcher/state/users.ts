import { join } from 'node:path';
import { randomBytes } from 'node:crypto';
import { z } from 'zod';

import type { FrontDoorClient } from '#client/front-door-client.js';
import { openAccount } from '#client/open-account.js';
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
