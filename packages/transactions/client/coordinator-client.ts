import type { Provider } from '@nestjs/common';
import { ExecuteReply_Outcome as WireOutcome } from '#generated/tristate/coordinator/v1/coordinator.js';
import type { FieldError } from '#contract/errors/problem.js';
import { noteReportedPosition } from '#database/consistency/reported-position.js';
import type { CommitProtocolName } from '#protocols/commit/catalogue.js';
import type { Outcome } from '#protocols/commit/messages.js';
import { ServiceClients } from '#service-kit/calls/service-clients.js';
import { TransportConfig } from '#service-kit/config/transport-config.js';
import { currentReading } from '#service-kit/logging/correlation.js';
import { Logger } from '#service-kit/logging/logger.js';
import { Metrics } from '#service-kit/metrics/metrics.js';
import { typedFactory } from '#service-kit/process/typed-factory.js';
import { Trace } from '#service-kit/trace/trace.js';
import { unauditedInitiator, type Branch } from '../branches/branch.js';
import { toWire, wireProtocol } from '../branches/formats.js';
import type { Log } from '../runtime/observers.js';
import { CoordinatorChannels } from './coordinator-channels.js';

export interface TransactionRequest {
  /** A UUIDv7. Store it before the first request, so that the transaction can be resumed after a crash. */
  readonly gid: string;
  readonly protocol: CommitProtocolName;
  /** The same in every request for this gid. A saga executes them, and 2PC and 3PC lock their rows, in this order. */
  readonly branches: readonly Branch[];
  /** False only for the first request of the process that has stored the gid. */
  readonly resumed: boolean;
  /** `database.members.epoch` before the gid was stored or read. A later failover may have lost that record. */
  readonly epoch: number;
  /** Only `Initiator` sets it: the added service whose intents contain the gid, or `builtInInitiator`. */
  readonly initiator?: string;
}

/** Stands for the services that begin orders and transfers. Their branches name no initiator. */
export const builtInInitiator = '';

/** `unknown`: the transaction may have run, or may still run. Ask again with `resumed`. */
export type TransactionResult = Outcome | { readonly outcome: 'unknown' };

/**
 * Runs transactions through the coordinator. `Initiator` adds the storage of intents and outcomes. After an abort whose
 * code `isRefusal`, no branch may have got a message. A caller that is a participant itself must then end its own branch.
 */
export class CoordinatorClient {
  constructor(
    private readonly channels: Pick<CoordinatorChannels, 'execute' | 'checkPayload' | 'close'>,
    readonly logger: Log,
  ) {}

  /** Waits for the outcome until `deadlineAtMs` (epoch milliseconds). */
  async execute(request: TransactionRequest, deadlineAtMs: number): Promise<TransactionResult> {
    const { gid, protocol, branches, resumed, epoch, initiator = unauditedInitiator } = request;
    const ask = {
      gid,
      protocol: wireProtocol[protocol],
      branches: branches.map((branch) =>
        toWire(initiator === builtInInitiator ? branch : { ...branch, initiator }),
      ),
      resumed,
      epoch,
    };
    const result = await this.channels.execute(ask, deadlineAtMs);
    if (result.outcome !== 'success') return { outcome: 'unknown' };
    const { outcome, code, positions } = result.reply;
    for (const position of positions) noteReportedPosition(currentReading(), position);
    if (outcome === WireOutcome.COMMITTED) return { outcome: 'committed' };
    if (outcome === WireOutcome.ABORTED) return { outcome: 'aborted', code };
    if (outcome === WireOutcome.UNAVAILABLE)
      this.logger.warn({ gid }, 'the coordinator waits for a participant, and has not begun the transaction');
    return { outcome: 'unknown' };
  }

  /** Returns the errors that the participant's schema finds in a payload. Undefined without a result by `deadlineAtMs`. */
  async checkPayload(branch: Branch, deadlineAtMs: number): Promise<readonly FieldError[] | undefined> {
    return (await this.channels.checkPayload(toWire(branch), deadlineAtMs))?.errors;
  }

  beforeApplicationShutdown(): void {
    this.channels.close();
  }
}

/** Provides `CoordinatorClient`, or undefined in stages without a coordinator. */
export const coordinatorClientProvider: Provider = typedFactory({
  provide: CoordinatorClient,
  inject: [TransportConfig, ServiceClients, Trace, Metrics, Logger],
  useFactory: ({ peers }, clients, trace, metrics, logger) => {
    const addresses = peers.get('coordinator');
    if (addresses === undefined) return undefined;
    return new CoordinatorClient(
      new CoordinatorChannels({ clients, addresses, trace, metrics, logger }),
      logger,
    );
  },
});
