import { format } from 'node:util';
import type { Abstract, LoggerService } from '@nestjs/common';
import {
  pino,
  stdTimeFunctions,
  type DestinationStream,
  type Level,
  type Logger as PinoLogger,
  type LoggerOptions,
} from 'pino';
import { currentScope } from './correlation.js';

export type Logger = PinoLogger;
/** Injection token of pino's logger, which has no class. */
export const Logger = class Logger {} as unknown as Abstract<Logger>;

/** An error of ioredis has the arguments of its command, such as AUTH. The error of an invalid URL has that URL. */
const secretFields = ['err.command.args', 'err.previousErrors', 'err.input'];

/**
 * Writes JSON lines to standard output, with the name of the process and the correlation id of the request.
 */
export function createLogger(
  config: Readonly<Record<'name' | 'service' | 'logLevel', string>>,
  destination?: DestinationStream,
): Logger {
  const options: LoggerOptions = {
    redact: secretFields,
    level: config.logLevel,
    base: { service: config.service, process: config.name },
    timestamp: stdTimeFunctions.isoTime,
    formatters: { level: (label) => ({ level: label }) },
    mixin: () => {
      const scope = currentScope();
      return scope === undefined ? {} : { correlationId: scope.correlationId, ...scope.span?.ids };
    },
  };
  return pino(options, destination);
}

/** The parts of Nest that report each module and each route at the start. */
const startContexts = /^(NestFactory|InstanceLoader|RoutesResolver|RouterExplorer|NestApplication)$/;

/** Sends the messages of Nest's `Logger` to the process's logger. Nest's start-up messages have the level debug. */
export class NestLogger implements LoggerService {
  constructor(protected readonly logger: Logger) {}

  log(message: unknown, ...rest: unknown[]): void {
    const context = rest.at(-1);
    this.write(typeof context === 'string' && startContexts.test(context) ? 'debug' : 'info', message, rest);
  }
  warn(message: unknown, ...rest: unknown[]): void {
    this.write('warn', message, rest);
  }
  error(message: unknown, ...rest: unknown[]): void {
    this.write('error', message, rest);
  }
  debug(message: unknown, ...rest: unknown[]): void {
    this.write('debug', message, rest);
  }
  verbose(message: unknown, ...rest: unknown[]): void {
    this.write('trace', message, rest);
  }
  fatal(message: unknown, ...rest: unknown[]): void {
    this.write('fatal', message, rest);
  }

  /** @param rest further arguments of the call, and then the name of the logger */
  private write(level: Level, message: unknown, rest: unknown[]): void {
    const detail = rest.length > 1 ? rest.slice(0, -1).map((one) => format(one)) : undefined;
    this.logger[level]({ context: rest.at(-1), detail }, format(message));
  }
}
