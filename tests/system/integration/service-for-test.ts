import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { NestFactory } from '@nestjs/core';
import {
  AdmissionModule,
  AuthModule,
  DatabaseModule,
  ServiceAdapter,
  ServiceModule,
  TransportModule,
} from 'tristate-shop/service';
import type { DatabaseConfig } from '#database/config.js';
import { findFreePorts } from '#launcher/system/ports.js';
import { hashOfKey } from '#service-kit/auth/callers.js';
import { newTempFolder } from '../../support/run/temp-folder.js';

const key = 'k'.repeat(64);

/** Creates the application of an inventory instance in this process. It may call itself with the permissions of order. */
export async function createServiceForTest(database: DatabaseConfig, imports: unknown[], variables = {}) {
  const folder = newTempFolder();
  const url = new URL(database.connectionString);
  const files = {
    'token-key': key,
    'service-key': key,
    'admin-token': key,
    password: decodeURIComponent(url.password),
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  writeFileSync(join(folder, 'callers.json'), JSON.stringify({ order: hashOfKey(key) }));
  const [httpPort, callPort] = await findFreePorts(2);
  const outside = process.env;
  process.env = {
    TRISTATE_NAME: 'inventory-1',
    TRISTATE_STAGE: '10',
    TRISTATE_LOG_LEVEL: 'silent',
    TRISTATE_OVERLOAD: 'off',
    TRISTATE_HTTP_ADDRESS: `127.0.0.1:${httpPort}`,
    TRISTATE_CALL_ADDRESS: `127.0.0.1:${callPort}`,
    TRISTATE_SECRETS_DIR: folder,
    TRISTATE_DATABASE_URL: database.connectionString,
    TRISTATE_DATABASE_PASSWORD_FILE: url.searchParams.get('password-file') ?? join(folder, 'password'),
    TRISTATE_DATABASE_POOL_SIZE: `${database.poolSize}`,
    TRISTATE_DATABASE_MEMBERS: database.members
      .map(({ name, host, port }) => `${name}=${host}:${port}`)
      .join(),
    TRISTATE_DATABASE_MAX_REPLICA_LAG_MS: `${database.maxReplicaLagMs}`,
    ...(database.readAddress && {
      TRISTATE_DATABASE_READ_ADDRESS: `${database.readAddress.host}:${database.readAddress.port}`,
    }),
    ...variables,
  };
  const kit = [AuthModule, AdmissionModule, TransportModule, DatabaseModule].map((module) =>
    module.forRoot(),
  );
  const root = {
    module: class {},
    imports: [ServiceModule.forRoot({ name: 'inventory', hasAtomicRoutes: true }), ...kit, ...imports],
  };
  try {
    return await NestFactory.create(root, new ServiceAdapter(), { logger: false, abortOnError: false });
  } finally {
    process.env = outside;
  }
}
