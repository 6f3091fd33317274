import { participantNames } from '#protocols/commit/failpoints.js';
import { requireDatabase } from '#database/postgres/database.js';
import { untilReachable } from '#database/postgres/wait-for-start.js';
import type { ProcessParts } from '#service-kit/process/process-parts.js';
import type { Extension } from '#service-kit/process/run-process.js';
import { Audit } from './audit/audit.js';
import { Participant } from './participant/participant.js';
import { serveParticipant, serveSingleBranches } from './participant/participant-endpoint.js';
import { requirePreparedTransactions } from './participant/prepared-transactions.js';

/** Makes a process a participant of transactions. Its modules can inject `Participant` and `Audit`. */
export async function participation(parts: ProcessParts): Promise<Extension> {
  const { config, serviceServer, metrics, logger, failpoints, trace } = parts;
  const database = requireDatabase(parts.database);
  const service = participantNames.find((name) => name === config.service);
  if (service !== undefined)
    await untilReachable(() => requirePreparedTransactions(database, config.order.protocol), logger);
  const participant = new Participant({ service, database, metrics, logger, failpoints, trace });
  return {
    providers: [
      { provide: Participant, useValue: participant },
      { provide: Audit, useValue: new Audit() },
    ],
    start: async () => {
      if (serviceServer === undefined || service === undefined) return;
      if (config.peers.has('coordinator')) await serveParticipant(serviceServer, participant, logger);
      else serveSingleBranches(serviceServer, { database, participant, trace });
    },
    stop: () => participant.stop(),
  };
}
