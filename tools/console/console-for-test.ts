import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { EventEmitter } from 'node:events';
import type { FastifyInstance, RouteOptions } from 'fastify';
import { createLogger } from '#service-kit/logging/logger.js';
import type { ConsoleConfig } from '#service-kit/config/console-config.js';
import type { Role } from '#contract/console/session.js';
import { newConsole } from './new-console.js';
import { Sessions } from './sessions/sessions.js';
import type { ParentChannel } from './launcher/launcher-channel.js';

export const adminTokenForTest = 'f'.repeat(64);

/** Nothing listens on this port. */
const noShopUrl = 'http://127.0.0.1:1';

export interface ConsoleForTest {
  readonly url: string;
  /** All routes, in the order of their registration. */
  readonly routes: readonly RouteOptions[];
  /** Value of the header `Authorization` for a new session. */
  readonly bearer: (role: Role) => string;
  readonly close: () => Promise<void>;
}

/** The complete console, without a shop. */
export async function newConsoleForTest(
  parent: ParentChannel = new EventEmitter(),
  changes: Partial<ConsoleConfig> = {},
): Promise<ConsoleForTest> {
  const routes: RouteOptions[] = [];
  const collectRoutes = (message: unknown): void => {
    const { fastify } = message as { fastify: FastifyInstance };
    fastify.addHook('onRoute', (route) => void routes.push(route));
  };
  subscribe('fastify.initialization', collectRoutes);
  const config = {
    http: { host: '127.0.0.1', port: 0 },
    shopUrl: noShopUrl,
    where: 'local',
    publicUrl: 'https://console.example',
    adminToken: adminTokenForTest,
    adminTokenFile: '/nonexistent',
    stateFolder: undefined,
    runsFolder: '/nonexistent',
    logLevel: 'silent',
    ...changes,
  } as const;
  const logger = createLogger({ name: 'console', service: 'console', logLevel: 'silent' });
  const app = newConsole(config, logger, parent);
  unsubscribe('fastify.initialization', collectRoutes);
  const sessions = new Sessions(adminTokenForTest);
  const url = await app.listen(config.http);
  const bearer = (role: Role): string => `Bearer ${sessions.open(role).token}`;
  return { url, routes, bearer, close: () => app.close() };
}
