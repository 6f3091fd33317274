import { Logger as ApplicationLogger } from '@nestjs/common';
import type { Level } from 'pino';
import { createLogger, type Logger } from './logger.js';

/** Sends warnings and errors to Nest's logger, in an application without `ServiceModule`. */
export function loggerOfNest(context: string): Logger {
  const logger = new ApplicationLogger(context);
  const write = (line: string): void => {
    const { level, msg, err } = JSON.parse(line) as { level: Level; msg: string; err?: Error };
    logger[level === 'warn' ? 'warn' : 'error'](err === undefined ? msg : `${msg}: ${err.message}`);
  };
  return createLogger({ name: context, service: context, logLevel: 'warn' }, { write });
}
