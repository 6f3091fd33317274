import { join } from 'node:path';
import { z } from 'zod';
import { parameters } from '#database/postgres/connection-options.js';

const database = z.string().regex(/^[a-z][a-z0-9_]*$/);
const shards = z.tuple([database], database);
const placement = z.object({ account: shards, inventory: shards, orders: shards });

export const planSchema = z.object({
  from: placement,
  to: placement,
  toStage: z.int(),
  /** HOST:PORT of each server: the primary, and the replicas that serve reads. */
  servers: z.array(z.string()).min(1),
  /** Databases to create as the role `postgres`. Empty on an external server, whose administrator creates them. */
  create: z.array(database),
  /** For TLS: `sslmode=verify-full&sslrootcert=FILE`. */
  urlParameters: z.string(),
  /** Has a file ROLE.password for each role. */
  passwordFolder: z.string(),
});

export type Plan = z.infer<typeof planSchema>;

/** Carries the data, given a connection string for each database. */
export type Carry<Result> = (urlOf: (database: string) => string) => Promise<Result>;

export function passwordFileOf({ passwordFolder }: Plan, role: string): string {
  return join(passwordFolder, `${role}.password`);
}

/** Connection string for the owner of a database, a role with the same name. */
export function urlOf(plan: Plan, server: string, name: string): string {
  const url = new URL(`postgres://${name}@${server}/${name}?${plan.urlParameters}`);
  url.searchParams.set(parameters.passwordFile, passwordFileOf(plan, name));
  return url.href;
}
