import { setFlagsFromString } from 'node:v8';
import type { INestApplication, NestApplicationOptions } from '@nestjs/common';
import { logLevel } from '../config/instance-config.js';
import { ConfigurationError, processEnvironment } from '../config/read-variables.js';
import { limitConnectTime } from '../connections/limit-connect-time.js';
import { shareLookUps } from '../connections/share-look-ups.js';
import { createLogger, NestLogger, type Logger } from '../logging/logger.js';
import { ProcessLife, stopSignals } from './process-life.js';

let removeSignalHandlers: (() => void) | undefined;

/** Prepares this process for its start, and returns the options for `NestFactory.create`. */
export function startOptions(): NestApplicationOptions {
  limitConnectTime();
  shareLookUps();
  // Most code of a start runs once, and is not worth optimizing.
  setFlagsFromString('--no-opt');
  // `ServiceModule` checks these variables, but the start needs a logger before that module exists.
  const {
    TRISTATE_SERVICE: service = '',
    TRISTATE_NAME: name = '',
    TRISTATE_LOG_LEVEL,
  } = processEnvironment();
  const logger = createLogger({ service, name, logLevel: logLevel.catch('info').parse(TRISTATE_LOG_LEVEL) });
  removeSignalHandlers = endOnSignal(logger);
  return { logger: new StartLogger(logger) };
}

/**
 * Listens at the addresses that the shop has given to this instance, and stops gracefully on SIGTERM or SIGINT. It
 * replaces `app.listen` and `app.enableShutdownHooks`. If the start fails, the process ends.
 */
export async function serve(app: INestApplication): Promise<void> {
  const life = app.get(ProcessLife);
  app.useLogger(new NestLogger(life.logger));
  await life.listen(app).catch((error: unknown) => failStart(life.logger, error));
  removeSignalHandlers?.();
  setFlagsFromString('--opt');
  life.stopOnSignal(app);
}

/** Nest reports a provider that cannot be created as an error of its `ExceptionHandler`. */
class StartLogger extends NestLogger {
  override error(message: unknown, ...rest: unknown[]): void {
    if (rest.at(-1) === 'ExceptionHandler') failStart(this.logger, message);
    super.error(message, ...rest);
  }
}

function failStart(logger: Logger, error: unknown): never {
  if (error instanceof ConfigurationError) process.stderr.write(`${error.message}\n`);
  else logger.fatal({ err: error }, 'the process could not start');
  process.exit(1);
}

/**
 * Ends the process at once, since it has no requests yet. The first process of a container ignores the signal
 * without a handler.
 *
 * @returns the function that removes the handler
 */
function endOnSignal(logger: Logger): () => void {
  const end = (signal: string): void => {
    logger.info({ signal }, 'ended before it was ready');
    process.exit(0);
  };
  for (const signal of stopSignals) process.on(signal, end);
  return () => {
    for (const signal of stopSignals) process.off(signal, end);
  };
}
