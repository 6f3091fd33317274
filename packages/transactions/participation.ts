import { participantsOf, requireDeclaredActions } from '#contract/declarations.js';
import { requireDatabase } from '#database/postgres/database.js';
import { untilReachable } from '#database/postgres/wait-for-start.js';
import type { ProcessParts } from '#service-kit/process/process-parts.js';
import type { Extension } from '#service-kit/process/run-process.js';
import { Audit } from './audit/audit.js';
import { serveAudit } from './audit/audit-grpc.js';
import { BranchBook } from './audit/branch-book.js';
import { Participant } from './participant/participant.js';
import { serveParticipant, serveSingleBranches } from './participant/participant-endpoint.js';
import { requirePreparedTransactions } from './participant/prepared-transactions.js';
import { rehearseRepair, rehearseSequence } from './participant/rehearse-repair.js';

export interface Participation extends Extension {
  readonly participant: Participant;
  readonly audit: Audit;
}

/**
 * Makes a process a participant of transactions. Its modules register their handlers with `Participant`. A service that
 * registers no books with `Audit` gets a `BranchBook`.
 */
export async function participation(parts: ProcessParts): Promise<Participation> {
  const { config, serviceServer, metrics, logger, failpoints, trace } = parts;
  const database = requireDatabase(parts.database);
  // A process with the modules of several services gets no messages.
  const service = config.transport === 'in-process' ? undefined : config.service;
  if (service !== undefined && !participantsOf(config.services).includes(service))
    throw new Error(`${service} has handlers for branches: set services.${service}.participant to true`);
  if (service !== undefined)
    await untilReachable(
      () => requirePreparedTransactions(database, config.transactions.defaultProtocol),
      logger,
    );
  const participant = new Participant({ service, database, metrics, logger, failpoints, trace });
  const audit = new Audit();
  participant.guardRepairs((sql) => audit.findDoubts(sql));
  return {
    participant,
    audit,
    providers: [
      { provide: Participant, useValue: participant },
      { provide: Audit, useValue: audit },
    ],
    start: async () => {
      if (serviceServer === undefined || service === undefined) return;
      const { schema, actions } = participant;
      requireDeclaredActions(config.services, service, actions);
      if (schema === undefined)
        throw new Error(`${service} needs at least one handler, and all of them in one schema`);
      serveAudit(
        serviceServer,
        audit.sources().get(service) ?? new BranchBook(database, schema, audit.invariants),
        (request) => rehearseRepair({ service, participant, sql: database }, request),
        (request) => rehearseSequence({ service, participant, sql: database }, request),
      );
      if (config.peers.has('coordinator')) await serveParticipant(serviceServer, participant, logger);
      else serveSingleBranches(serviceServer, { database, participant, trace });
    },
    stop: () => participant.stop(),
  };
}
