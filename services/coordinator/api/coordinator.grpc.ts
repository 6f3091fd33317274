import {
  CoordinatorService,
  ExecuteReply_Outcome as WireOutcome,
  type CoordinatorServer,
  type ExecuteReply,
  type ExecuteRequest,
  type ReadLogReply,
  type ReadLogRequest,
  RepairReply_Result as WireRepair,
  type RepairReply,
  type RepairRequest,
} from '#generated/tristate/coordinator/v1/coordinator.js';
import type { Branch as WireBranch, PayloadCheck } from '#generated/tristate/transaction/v1/transaction.js';
import { gidPattern, maxBranchesPerTransaction as maxBranches } from '#transactions/branches/branch.js';
import { fromWire, protocolOfWire, toWireIntent } from '#transactions/branches/formats.js';
import type { Failpoints } from '#service-kit/faults/failpoints.js';
import { messageCopies } from '#service-kit/faults/message-copies.js';
import { Problem } from '#contract/errors/problem.js';
import type { ServiceServer } from '#service-kit/calls/service-server.js';
import { StreamEndpoint } from '#service-kit/grpc/stream-endpoint.js';
import { unary } from '#service-kit/grpc/unary-handler.js';
import type { Logger } from '#service-kit/logging/logger.js';
import type { Log } from '#transactions/runtime/observers.js';
import type { Transaction } from '#transactions/runtime/transaction-runtime.js';
import type { Trace } from '#service-kit/trace/trace.js';
import type { ActiveCoordinator, Execution } from '../domain/active-coordinator.js';
import type { LogOnDisk } from '../domain/coordinator-log.js';
import type { BranchPositions } from '../domain/branch-positions.js';
import type { Mismatch } from '../domain/repair.js';
import { runInSpan, tracer } from '#service-kit/spans/tracer.js';

/** How long a caller should wait after `overloaded` or `unavailable`. Most open transactions have ended by then. */
const retryAfterMs = 1_000;

interface ServerParts {
  readonly server: ServiceServer;
  readonly coordinator: ActiveCoordinator;
  /**
   * Returns the latest known epoch of the callers' database. Each failover of that database raises the epoch. Returns 0
   * if the callers' databases are not in the same PostgreSQL cluster as the log.
   */
  readonly epoch: () => number;
  /** Collects the WAL positions of the branches. Only needed if each database has its own cluster. */
  readonly positions?: BranchPositions | undefined;
  /** Reads a transaction's records from the database, which also works on a standby. */
  readonly readLog: (gid: string) => Promise<LogOnDisk | undefined>;
  /** Releases the lease, so that a standby takes over. Called when this process begins to shut down. */
  readonly retire: () => void;
  readonly failpoints: Failpoints;
  readonly trace: Trace;
  readonly logger: Logger;
}

export type ExecuteParts = Pick<
  ServerParts,
  'coordinator' | 'epoch' | 'positions' | 'failpoints' | 'trace'
> & {
  readonly logger: Log;
};

/** Registers the coordinator's gRPC service. `Execute` accepts no requests until the returned endpoint is resumed. */
export function serveCoordinator(parts: ServerParts): StreamEndpoint<ExecuteRequest, ExecuteReply> {
  const endpoint = new StreamEndpoint<ExecuteRequest, ExecuteReply>(
    (request) => receiveInSpan(parts, request),
    parts.server,
  );
  endpoint.suspend();
  const implementation: CoordinatorServer = {
    execute: (stream) => endpoint.accept(stream),
    checkPayload: unary((request: WireBranch) => checkPayload(parts, request)),
    readLog: unary((request: ReadLogRequest) => readLog(parts, request)),
    repair: unary((request: RepairRequest) => repair(parts, request)),
  };
  parts.server.add(CoordinatorService, implementation, {
    drain: () => {
      parts.retire();
      endpoint.drain();
    },
  });
  return endpoint;
}

/**
 * Handles a request in a tracing span. The span counts as successful if there is any reply, even an abort. The
 * transaction has a separate span, which shows whether it has committed or aborted.
 */
function receiveInSpan(parts: ServerParts, request: ExecuteRequest): ReturnType<typeof receiveExecute> {
  const span = tracer?.start({ name: 'Coordinator/Execute', kind: 'server' }, request.correlationId, request);
  if (span === undefined) return receiveExecute(parts, request);
  return runInSpan(
    span,
    () => receiveExecute(parts, request),
    (replies) => [[replies ?? []].flat().length > 0 ? 'success' : 'timeout'],
  );
}

/**
 * Validates and executes a request, and applies the faults that are injected at its failpoints. Returns undefined to
 * send no reply, in which case the caller asks again.
 */
export async function receiveExecute(
  parts: ExecuteParts,
  request: ExecuteRequest,
): Promise<ExecuteReply | readonly ExecuteReply[] | undefined> {
  const transaction = toTransaction(request);
  if (typeof transaction === 'string') {
    parts.logger.error({ gid: request.gid }, `rejected a transaction: ${transaction}`);
    return undefined;
  }
  const { gid, correlationId } = transaction;
  const { sender: from, sentAtUs } = request;
  parts.trace.received(gid, correlationId, { message: 'execute', from, sentAtUs });
  // Ignore a request from before a database failover, which may have lost the caller's record of the transaction. If
  // the record has survived, the caller will ask again.
  if (request.epoch < parts.epoch()) return undefined;
  const hit = parts.failpoints.hit('coordinator.execute.after-receive', transaction);
  if (hit === undefined) return execute(parts, transaction, request);
  const { termNumber } = parts.coordinator;
  const copies = await messageCopies(hit);
  // If the term has ended during an injected delay, drop the request: another coordinator may have executed it.
  if (parts.coordinator.termNumber !== termNumber) return undefined;
  const replies = await Promise.all(
    Array.from({ length: copies }, () => execute(parts, transaction, request)),
  );
  return replies.flatMap((reply) => reply ?? []);
}

async function execute(
  { coordinator, positions, failpoints, trace, logger }: ExecuteParts,
  transaction: Transaction,
  { resumed, sender: to }: ExecuteRequest,
): Promise<ExecuteReply | readonly ExecuteReply[] | undefined> {
  const { gid, correlationId } = transaction;
  const run = (): Promise<Execution> => coordinator.execute(transaction, resumed);
  const [ending, reported] =
    positions === undefined ? [await run(), []] : await positions.collect(transaction, run);
  if (ending === 'dropped') return undefined;
  if (ending === 'overloaded') logger.warn({ gid }, 'rejected a transaction: too many are in flight');
  const hit = failpoints.hit('coordinator.execute.before-reply', transaction);
  const copies = hit === undefined ? 1 : await messageCopies(hit);
  if (copies === 0) return undefined;
  const outcome = toReply(gid, ending);
  const said = `${WireOutcome[outcome.outcome].toLowerCase()} ${outcome.code}`.trim();
  const sentAtUs = trace.record(gid, correlationId, { kind: 'sent', message: `execute: ${said}`, to });
  const reply = {
    ...outcome,
    sender: trace.process,
    sentAtUs,
    positions: outcome.outcome === WireOutcome.COMMITTED ? reported : [],
  };
  return copies === 1 ? reply : [reply, reply];
}

async function checkPayload({ coordinator }: ServerParts, wire: WireBranch): Promise<PayloadCheck> {
  const branch = fromWire(wire);
  if (branch?.payload === undefined)
    throw new Problem('validation-failed', 'The branch needs an action and a payload');
  const errors = await coordinator.checkPayload(branch);
  if (errors === undefined)
    throw new Problem('upstream-unavailable', `${branch.participant} has not checked the payload`);
  return { errors: [...errors] };
}

async function readLog(parts: ServerParts, { gid }: ReadLogRequest): Promise<ReadLogReply> {
  requireGid(gid);
  const { protocol = '', branches = [], records = [] } = (await parts.readLog(gid)) ?? {};
  return { protocol, records, ...(protocol !== '' && { begun: toWireIntent('', { protocol, branches }) }) };
}

const wireRepair = {
  committed: WireRepair.COMMITTED,
  undone: WireRepair.UNDONE,
  'not-begun': WireRepair.NOT_BEGUN,
  stopped: WireRepair.STOPPED,
  'nothing-to-repair': WireRepair.NOTHING_TO_REPAIR,
} as const;

async function repair(
  { coordinator }: ServerParts,
  { gid, mismatch, isRehearsed, plan }: RepairRequest,
): Promise<RepairReply> {
  requireGid(gid);
  const result = await coordinator.repair(
    gid,
    mismatch && { ...toMismatch(gid, mismatch), isRehearsed, plan },
  );
  if (result === 'standby')
    throw new Problem(
      'upstream-unavailable',
      'This coordinator is a standby, and only the active one can repair',
    );
  if (result === 'unknown-transaction') throw new Problem('unknown-transaction');
  return { result: wireRepair[result], detail: '' };
}

function toMismatch(gid: string, intent: NonNullable<RepairRequest['mismatch']>): Mismatch {
  const transaction = toTransaction({ ...intent, gid, correlationId: gid });
  return {
    isConfirmed: intent.status === 'CONFIRMED',
    transaction: typeof transaction === 'string' ? undefined : transaction,
  };
}

function requireGid(gid: string): void {
  if (!gidPattern.test(gid)) throw new Problem('validation-failed', 'gid is not a UUID in lower case');
}

/** Returns the transaction, or a sentence that explains why the request is invalid. */
function toTransaction({
  gid,
  protocol: wire,
  branches: sent,
  correlationId,
}: Pick<ExecuteRequest, 'gid' | 'protocol' | 'branches' | 'correlationId'>): Transaction | string {
  const protocol = protocolOfWire.get(wire);
  if (!gidPattern.test(gid)) return 'its gid is not a UUID in lower case';
  if (protocol === undefined) return 'its protocol is unknown';
  if (sent.length === 0 || sent.length > maxBranches) return `it has not 1 to ${maxBranches} branches`;
  const branches = sent.flatMap((branch) => fromWire(branch) ?? []);
  return branches.length < sent.length
    ? 'a branch has no action'
    : { gid, protocol, branches, correlationId };
}

function toReply(
  gid: string,
  ending: Exclude<Execution, 'dropped'>,
): Omit<ExecuteReply, 'sender' | 'sentAtUs' | 'positions'> {
  if (ending === 'overloaded') return { gid, outcome: WireOutcome.OVERLOADED, code: '', retryAfterMs };
  if (ending === 'unavailable') return { gid, outcome: WireOutcome.UNAVAILABLE, code: '', retryAfterMs };
  return ending.outcome === 'committed'
    ? { gid, outcome: WireOutcome.COMMITTED, code: '', retryAfterMs: 0 }
    : { gid, outcome: WireOutcome.ABORTED, code: ending.code, retryAfterMs: 0 };
}
