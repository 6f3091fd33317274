import { limitConnectTime } from '#service-kit/connections/limit-connect-time.js';
import { shareLookUps } from '#service-kit/connections/share-look-ups.js';
import { openReplicatedLog } from './consensus/open-replicated-log.js';
import { createLogger } from '#service-kit/logging/logger.js';
import { StoreMetrics } from './adapters/store-metrics.js';
import { readStoreOptions, type StoreOptions } from './options.js';
import { startStoreMember } from './store-member.js';

const stopSignals = ['SIGTERM', 'SIGINT'] as const;

/** A member of the replicated store. It is a plain server without Nest, so that three of them need little memory. */
async function run(options: StoreOptions): Promise<void> {
  const { name, data, client, peer, members, logLevel } = options;
  const logger = createLogger({ name, service: 'store', logLevel });
  const fail = (error: Error): void => {
    logger.fatal({ err: error }, 'this member cannot continue');
    process.exit(1);
  };
  for (const signal of stopSignals) process.once(signal, () => process.exit(0));
  const metrics = new StoreMetrics(name);
  const member = await startStoreMember({
    ...options,
    maxBytes: options.maxMb * 1024 * 1024,
    metrics,
    openLog: (state) =>
      openReplicatedLog(
        {
          name,
          folder: data,
          listen: peer,
          clientUrls: [`http://${options.advertiseClient}`],
          members: Array.from(members, ([one, address]) => ({ name: one, address })),
          ...(options.peerSecret !== undefined && { secret: options.peerSecret }),
          electionTimeoutMs: options.electionMs,
          logger,
          failed: fail,
          measuredWrite: (seconds) => metrics.wrote(seconds),
        },
        state,
      ),
  });
  for (const signal of stopSignals) {
    process.removeAllListeners(signal);
    process.once(signal, () => void member.close().then(() => process.exit(0), fail));
  }
  logger.info({ client, peer, members: [...members.keys()] }, 'ready');
}

limitConnectTime();
shareLookUps();
try {
  await run(readStoreOptions(process.argv.slice(2)));
} catch (error) {
  process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`);
  process.exit(1);
}
