import {
  CoordinatorService,
  RepairReply_Result as WireResult,
  type ReadLogReply,
  type RepairReply,
} from '#generated/tristate/coordinator/v1/coordinator.js';
import type { Intent } from '#generated/tristate/transaction/v1/transaction.js';
import type { CallResult, ServiceClients } from '#service-kit/calls/service-clients.js';

/** Record of the transaction log. */
export interface LoggedRecord {
  readonly kind: string;
  readonly detail: string;
  readonly term: number;
  readonly loggedAtMs: number;
}

export interface TransactionLogView {
  /** Empty if the transaction is unknown. */
  readonly protocol: string;
  readonly records: readonly LoggedRecord[];
}

export type Repaired =
  | { result: 'committed' | 'undone' | 'nothing-to-repair'; detail: string }
  | { result: 'unknown-transaction' | 'unavailable' };

const readLogMs = 1_500;
const repairMs = 10_000;

const resultOfWire = new Map<WireResult, 'committed' | 'undone' | 'nothing-to-repair'>([
  [WireResult.COMMITTED, 'committed'],
  [WireResult.UNDONE, 'undone'],
  [WireResult.NOTHING_TO_REPAIR, 'nothing-to-repair'],
]);

/** Calls to all coordinators. Only they know which one is active. */
export class Coordinators {
  constructor(
    private readonly clients: ServiceClients,
    private readonly addresses: readonly string[],
  ) {}

  /** False in stages without a coordinator, and thus without a transaction log. */
  get exist(): boolean {
    return this.addresses.length > 0;
  }

  /** All coordinators read the same log, so the first response counts. Undefined without a response. */
  async readLog(gid: string): Promise<TransactionLogView | undefined> {
    const answers = this.addresses.map(async (address) => {
      const deadlineAtMs = Date.now() + readLogMs;
      const result = await this.clients.ask({ address }, CoordinatorService.readLog, { gid }, deadlineAtMs);
      if (result.outcome !== 'success') throw new Error(result.outcome);
      return toView(result.reply);
    });
    return Promise.any(answers).catch(() => undefined);
  }

  /** Asks one coordinator after the other, since only the active one accepts the request. */
  async repair(gid: string, mismatch?: Intent): Promise<Repaired> {
    for (const address of this.addresses) {
      const repaired = toRepaired(
        await this.clients.ask(
          { address },
          CoordinatorService.repair,
          { gid, mismatch },
          Date.now() + repairMs,
        ),
      );
      if (repaired.result !== 'unavailable') return repaired;
    }
    return { result: 'unavailable' };
  }
}

function toView({ protocol, records }: ReadLogReply): TransactionLogView {
  return {
    protocol,
    records: records.map(({ kind, detail, term, loggedAtMs }) => ({ kind, detail, term, loggedAtMs })),
  };
}

function toRepaired(answer: CallResult<RepairReply>): Repaired {
  if (answer.outcome === 'success') {
    const { result: wire, detail } = answer.reply;
    const result = resultOfWire.get(wire);
    return result === undefined ? { result: 'unavailable' } : { result, detail };
  }
  const unknown = answer.outcome === 'failure' && answer.code === 'unknown-transaction';
  return { result: unknown ? 'unknown-transaction' : 'unavailable' };
}
