import { resolve } from 'node:path';
import pg from 'pg';

import { Failure } from '#client/failure.js';
import { connectionOptions, parameters } from '#database/postgres/connection-options.js';
import type { ProcessPlan } from './process-supervisor.js';
import type { Values } from './values/values.js';

const connectTimeoutMs = 5_000;

/** The user's own PostgreSQL and Redis, for `up --external`. Variables name the files that are Secrets in a cluster. */
export class ExternalServers {
  /** @throws Failure if the values name no server, or contradict it */
  constructor(
    private readonly values: Values,
    private readonly environment: NodeJS.ProcessEnv = process.env,
  ) {
    const objection = this.findObjection();
    if (objection !== undefined) throw new Failure(`--external: ${objection}. See docs/standard-engines.md.`);
  }

  get hasDatabase(): boolean {
    return !this.values.postgres.enabled;
  }

  get hasRedis(): boolean {
    return this.values.redis.externalUrl !== '';
  }

  /** Logs in to each database. @throws Failure with the cause, and the statements that create a missing one */
  async checkDatabases(databases: readonly string[]): Promise<void> {
    const { host, port } = this.values.postgres.external;
    for (const name of databases) {
      const url = this.urlOf(name);
      const client = new pg.Client({
        ...connectionOptions(
          `${url}&${parameters.passwordFile}=${encodeURIComponent(this.passwordFileOf(name))}`,
        ),
        connectionTimeoutMillis: connectTimeoutMs,
      });
      client.on('error', () => undefined);
      try {
        await client.connect();
      } catch (error) {
        const advice =
          error instanceof pg.DatabaseError
            ? `\nIt needs a role and a database:\n  CREATE ROLE ${name} LOGIN PASSWORD '…';\n  CREATE DATABASE ${name} OWNER ${name};`
            : '';
        throw new Failure(`${name} cannot log in to ${host}:${port}: ${(error as Error).message}.${advice}`);
      } finally {
        await client.end();
      }
    }
  }

  /** Replaces the addresses of the shop's own servers in the environment of a service. */
  redirect(plan: ProcessPlan): ProcessPlan {
    const { TRISTATE_DATABASE_URL: databaseUrl, TRISTATE_ORDER_PROTOCOL: takesOrders } = plan.environment;
    const environment = {
      ...plan.environment,
      ...this.pathOf('NODE_EXTRA_CA_CERTS'),
      ...(this.hasDatabase && databaseUrl !== undefined && this.databaseSettings(databaseUrl)),
      ...(this.hasRedis && takesOrders !== undefined && this.redisSettings()),
    };
    return { ...plan, environment };
  }

  private databaseSettings(ownUrl: string): Record<string, string> {
    const { readHost, readPort } = this.values.postgres.external;
    const name = ownUrl.slice(ownUrl.lastIndexOf('/') + 1);
    return {
      TRISTATE_DATABASE_URL: this.urlOf(name),
      TRISTATE_DATABASE_PASSWORD_FILE: this.passwordFileOf(name),
      ...(readHost !== '' && { TRISTATE_DATABASE_READ_ADDRESS: `${readHost}:${readPort}` }),
    };
  }

  private redisSettings(): Record<string, string> {
    const { externalUrl, sentinels } = this.values.redis;
    return {
      TRISTATE_REDIS_URL: externalUrl,
      ...(sentinels.length > 0 && { TRISTATE_REDIS_SENTINELS: sentinels.join(',') }),
      ...this.pathOf('TRISTATE_REDIS_PASSWORD_FILE'),
    };
  }

  private urlOf(database: string): string {
    const { host, port, tls } = this.values.postgres.external;
    return `postgres://${database}@${host}:${port}/${database}?${parameters.sslMode}=${tls.mode}`;
  }

  private passwordFileOf(database: string): string {
    const file = this.environment['TRISTATE_DATABASE_PASSWORD_FILE'] ?? '';
    return resolve(file.replaceAll('{database}', database));
  }

  /** The path becomes absolute, since the services run in another folder. */
  private pathOf(variable: string): Record<string, string> {
    const file = this.environment[variable] ?? '';
    return file === '' ? {} : { [variable]: resolve(file) };
  }

  private findObjection(): string | undefined {
    const { postgres, redis } = this.values;
    if (postgres.enabled && postgres.external.host !== '')
      return 'postgres.external.host is set, but postgres.enabled is true: set it to false';
    if (redis.sentinels.length > 0 && !this.hasRedis)
      return 'redis.sentinels is set: set redis.externalUrl to their master name, such as redis://mymaster';
    if (!this.hasDatabase && !this.hasRedis) return 'set postgres.external.host or redis.externalUrl';
    if (postgres.networkFaults) return 'network faults need servers of the shop itself';
    if (!this.hasDatabase) return undefined;
    if (postgres.external.host === '') return 'postgres.enabled is false: set postgres.external.host';
    if (postgres.replicas > 0)
      return 'your PostgreSQL has its own failover: set postgres.replicas and services.database-failover.replicas to 0';
    if ((this.environment['TRISTATE_DATABASE_PASSWORD_FILE'] ?? '') === '')
      return "set TRISTATE_DATABASE_PASSWORD_FILE to the file with the roles' password; {database} in its path stands for each role";
    return undefined;
  }
}
