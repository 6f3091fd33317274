import { resolve } from 'node:path';
import { afterEach, expect, it, jest } from '@jest/globals';
import { NestFactory } from '@nestjs/core';
import { ConfigurationError } from '../config/read-variables.js';
import { DatabaseModule } from './database.module.js';

afterEach(() => void jest.restoreAllMocks());

it.each(['coupons/migrations', 'package.json'])(
  'names the option and the place before it connects, if %s is no folder of migrations',
  async (directory) => {
    jest.replaceProperty(process, 'env', {});
    const module = DatabaseModule.forRoot({
      url: 'postgres://me:secret@database.invalid:5432/mine',
      migrations: [{ schema: 'coupons', directory }],
    });
    const start = NestFactory.createApplicationContext(module, { logger: false, abortOnError: false });
    await expect(start).rejects.toThrow(ConfigurationError);
    await expect(start).rejects.toThrow(
      `There is no folder of migrations at ${resolve(directory)}: correct "${directory}" in the option \`migrations\` of DatabaseModule`,
    );
  },
);
