import { ChangeRefused, type ReplicatedLog } from '../consensus/replicated-log.js';
import type { ResponseHeader } from '#generated/store/rpc.js';
import { Command } from '#generated/store/state.js';
import { Refusal, type RefusalReason } from './refusals.js';
import type { StoreState } from './store-state.js';

/** Time for the members to agree, as in etcd. Clients may stop waiting before. */
const deadlineMs = 5_000;

/** Largest request, as in etcd. */
const maxRequestBytes = 1.5 * 1024 * 1024;

/** Lets the members agree on commands, and turns each outcome into a response or a refusal. */
export class Agreement {
  constructor(
    private readonly log: ReplicatedLog,
    private readonly state: StoreState,
    /** Called for each command on which the members did not agree. */
    private readonly failed: (reason: RefusalReason) => void,
  ) {}

  /** Executes a command on every member. @throws Refusal also if the outcome is unknown */
  async execute<Response extends { header: ResponseHeader | undefined }>(
    command: NonNullable<Command['command']>,
  ): Promise<Response> {
    const entry = Command.encode({ command }).finish();
    if (entry.length > maxRequestBytes) throw new Refusal('too-large');
    const outcome = await this.log.propose(entry, { deadlineMs });
    if (outcome.outcome !== 'applied') {
      const reason = this.reasonOf(outcome.outcome);
      this.failed(reason);
      throw new Refusal(reason);
    }
    if (typeof outcome.result === 'string') throw new Refusal(outcome.result as RefusalReason);
    return this.complete(outcome.result as Response);
  }

  /** Waits until the local state has every write that ended before this call. */
  async confirmRead(): Promise<void> {
    const { outcome } = await this.log.readBarrier({ deadlineMs });
    if (outcome !== 'ready') throw new Refusal('timed-out');
  }

  /** Adds this member and its term to a response. */
  complete<Response extends { header: ResponseHeader | undefined }>(response: Response): Response {
    const { header } = response;
    if (header !== undefined) Object.assign(header, this.identity());
    return response;
  }

  header(): ResponseHeader {
    return { ...this.identity(), revision: BigInt(this.state.history.revision) };
  }

  get isLeader(): boolean {
    const { leader, memberId } = this.log.status();
    return leader === memberId;
  }

  private reasonOf(outcome: 'unknown' | 'rejected'): RefusalReason {
    if (outcome === 'unknown') return 'timed-out';
    return this.log.status().leader === undefined ? 'no-leader' : 'too-many-requests';
  }

  private identity(): Omit<ResponseHeader, 'revision'> {
    const { clusterId, memberId, term } = this.log.status();
    return { clusterId, memberId, raftTerm: BigInt(term) };
  }
}

/** Waits for a change of the members. @throws Refusal */
export async function changed<Result>(change: Promise<Result>): Promise<Result> {
  try {
    return await change;
  } catch (error) {
    if (!(error instanceof ChangeRefused)) throw error;
    throw new Refusal(error.reason === 'timeout' ? 'timed-out' : error.reason);
  }
}
