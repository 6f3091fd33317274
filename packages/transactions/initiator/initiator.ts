import { Problem } from '#contract/errors/problem.js';
import type { Members } from '#database/postgres/members.js';
import { overloadedCode, type Outcome } from '#protocols/commit/messages.js';
import type { CoordinatorClient, TransactionRequest } from '../client/coordinator-client.js';

/** A service's record of a transaction that it begins. It is stored before the first message. */
export interface Intent {
  /** A UUIDv7. It is also the gid. */
  readonly id: string;
  readonly status: 'PENDING' | 'CONFIRMED' | 'REJECTED';
  /** Reason for a rejection. */
  readonly code?: string;
}

/** Port of the storage of intents. `NotStored` are the reasons for which `add` may store nothing. */
export interface Intents<Asked, Stored extends Intent, NotStored extends string = 'duplicate'> {
  add(asked: Asked, deadlineAtMs: number): Promise<Stored | NotStored>;
  /** The same for each call with this intent. */
  transactionOf(intent: Stored): Pick<TransactionRequest, 'protocol' | 'branches'>;
  /** Records the outcome. Undefined if the intent no longer exists. */
  end(intent: Stored, outcome: Outcome, isResumed: boolean): Promise<Stored | undefined>;
}

interface InitiatorParts {
  /** Name of the added service, or `builtInInitiator`. */
  readonly name: string;
  readonly coordinator: CoordinatorClient;
  readonly members: Pick<Members, 'epoch'>;
}

/**
 * Stores an intent, lets the coordinator run its transaction, and records the outcome. Once the intent is stored, no
 * error may claim that nothing was written: whatever fails afterwards, the intent is PENDING, and is resumed later.
 * Deadlines are epoch milliseconds.
 */
export class Initiator<Asked, Stored extends Intent, NotStored extends string = 'duplicate'> {
  constructor(
    private readonly intents: Intents<Asked, Stored, NotStored>,
    private readonly parts: InitiatorParts,
  ) {}

  async start(asked: Asked, deadlineAtMs: number): Promise<Stored | NotStored> {
    const { epoch } = this.parts.members;
    const added = await this.intents.add(asked, deadlineAtMs);
    if (typeof added === 'string' || added.status !== 'PENDING') return added;
    return this.execute(added, false, epoch, deadlineAtMs);
  }

  resume(intent: Stored, deadlineAtMs: number): Promise<Stored> {
    return this.execute(intent, true, this.parts.members.epoch, deadlineAtMs);
  }

  private async execute(
    intent: Stored,
    resumed: boolean,
    epoch: number,
    deadlineAtMs: number,
  ): Promise<Stored> {
    const { coordinator, name: initiator } = this.parts;
    const { id: gid } = intent;
    const { protocol, branches } = this.intents.transactionOf(intent);
    const result = await coordinator.execute(
      { gid, protocol, branches, resumed, epoch, initiator },
      deadlineAtMs,
    );
    if (result.outcome === 'unknown') return intent;
    const ended = await this.intents.end(intent, result, resumed).catch((error: unknown) => {
      coordinator.logger.warn(
        { err: error, gid },
        'cannot record the outcome; the transaction stays PENDING',
      );
      return intent;
    });
    if (ended === undefined) throw new Problem('upstream-unavailable', 'A failover has lost the transaction');
    return ended;
  }
}

export type Begun<Stored> =
  /** The intent has one of the three states. */
  | { result: 'begun'; intent: Stored }
  /** No effect: the key is new, and the request may only be a retry. */
  | { result: 'not-allowed' }
  /** The key belongs to a different request. */
  | { result: 'key-reused' }
  /** No effect. The client may use the key again. */
  | { result: 'overloaded' };

/** A request with an idempotency key. */
interface KeyedRequest<Stored> {
  /** True if the request may get the answer of a known key, but may not begin a transaction. */
  readonly isRetryOnly: boolean;
  /** The intent that has the key. */
  find(): Promise<Stored | undefined>;
  isRetryOf(known: Stored): boolean;
  start(): Promise<Stored | 'duplicate'>;
  resume(known: Stored): Promise<Stored>;
}

/** Begins a transaction once for each idempotency key. A retry gets the same intent, and resumes it if it is PENDING. */
export async function beginOnce<Stored extends Intent>(
  request: KeyedRequest<Stored>,
): Promise<Begun<Stored>> {
  // Read first: an insert under a used key would wait for a prepared branch, which has locked that row.
  let known = await request.find();
  if (known === undefined) {
    if (request.isRetryOnly) return { result: 'not-allowed' };
    const started = await request.start();
    if (started !== 'duplicate') return resultOf(started);
    known = await request.find();
  }
  // A full coordinator has refused the intent with this key in the meantime, which has released the key.
  if (known === undefined) return { result: 'overloaded' };
  if (!request.isRetryOf(known)) return { result: 'key-reused' };
  return resultOf(known.status === 'PENDING' ? await request.resume(known) : known);
}

function resultOf<Stored extends Intent>(intent: Stored): Begun<Stored> {
  return intent.code === overloadedCode ? { result: 'overloaded' } : { result: 'begun', intent };
}
