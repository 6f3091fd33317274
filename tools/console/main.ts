import { readConsoleConfig } from '#service-kit/config/console-config.js';
import { createLogger } from '#service-kit/logging/logger.js';
import { newConsole } from './new-console.js';

const stopSignals = ['SIGTERM', 'SIGINT'] as const;

/** The web console: an observer beside the shop, which works at every stage and survives a change of the stage. */
async function run(): Promise<void> {
  const config = readConsoleConfig();
  const logger = createLogger({ name: 'console', service: 'console', logLevel: config.logLevel });
  const app = newConsole(config, logger, process);
  for (const signal of stopSignals)
    process.once(signal, () => {
      void app.close().then(() => process.exit(0));
    });
  await app.listen(config.http);
  logger.info({ http: config.http }, 'ready');
}

try {
  await run();
} catch (error) {
  process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`);
  process.exit(1);
}
