import { isDeepStrictEqual } from 'node:util';
import { Problem } from '#contract/errors/problem.js';
import type { CommitProtocolName } from '#protocols/commit/catalogue.js';
import { gidPattern, maxBranchesPerTransaction, type Branch } from '../branches/branch.js';
import { newGid } from '../branches/new-gid.js';
import { chooseProtocol, protocolNotAllowed } from '../client/three-states.js';
import { beginOnce, type Initiator, type Intent } from './initiator.js';
import type { NewIntent, ServiceIntents, StoredIntent } from './service-intents.js';

export interface BeginRequest<Input> {
  /** Who asks, usually the id of an account. Each owner has idempotency keys of its own. */
  readonly owner: string;
  readonly idempotencyKey: string;
  /** The client's request, as JSON. A request with the same key and another input is rejected. */
  readonly input: Input;
  /** Name of a commit protocol. Default: `orders.protocol` of the values. `3pc` and `none` need the operator. */
  readonly protocol?: string | undefined;
  /** 1 to 15. They are stored, so those of a retry are ignored. */
  readonly branches: readonly Branch[];
}

/** A transaction as its owner may see it. */
export interface TransactionView<Input = unknown> extends Intent {
  readonly protocol: CommitProtocolName;
  readonly input: Input;
  readonly createdAt: string;
}

interface Settings {
  readonly defaultProtocol: CommitProtocolName;
  readonly allowsUnsafeProtocols?: boolean;
  /** Time that `begin` waits for the outcome. */
  readonly deadlineMs: number;
}

/** The engine adds one branch. */
const maxBranches = maxBranchesPerTransaction - 1;

/** Lets a service that a user has added to the shop begin distributed transactions (docs/reference/transactions.md). */
export class Transactions {
  constructor(
    private readonly intents: ServiceIntents,
    private readonly initiator: Initiator<NewIntent, StoredIntent>,
    private readonly settings: Settings,
  ) {}

  /**
   * Runs a transaction once for each idempotency key. It is still PENDING if its outcome is unknown at the deadline.
   *
   * @throws Problem `validation-failed`, `unknown-protocol`, `protocol-not-allowed`, `idempotency-key-reused`, `too-many-orders`, or one of the database
   */
  async begin<Input>(request: BeginRequest<Input>): Promise<TransactionView<Input>> {
    const { intents, initiator, settings } = this;
    const { owner, idempotencyKey, branches } = request;
    if (branches.length === 0 || branches.length > maxBranches)
      throw new Error(`A transaction needs 1 to ${maxBranches} branches, not ${branches.length}`);
    const { protocol, isRetryOnly } = chooseProtocol(
      request.protocol,
      settings.defaultProtocol,
      settings.allowsUnsafeProtocols,
    );
    requireStorable(branches);
    const input: unknown = JSON.parse(JSON.stringify(request.input ?? null));
    const deadlineAtMs = Date.now() + settings.deadlineMs;
    const begun = await beginOnce({
      isRetryOnly,
      find: () => intents.byKey(owner, idempotencyKey),
      // The default protocol can change between a request and its retry.
      isRetryOf: (known) =>
        isDeepStrictEqual(known.input, input) &&
        (request.protocol === undefined || known.protocol === protocol),
      start: () =>
        initiator.start({ id: newGid(), owner, idempotencyKey, input, protocol, branches }, deadlineAtMs),
      resume: (known) => initiator.resume(known, deadlineAtMs),
    });
    if (begun.result === 'not-allowed') throw protocolNotAllowed(protocol);
    if (begun.result === 'key-reused') throw new Problem('idempotency-key-reused');
    if (begun.result === 'overloaded')
      throw new Problem('too-many-orders', undefined, { retryAfterMs: 1_000 });
    return toView(begun.intent);
  }

  /** @throws Problem `not-found` if this owner has no such transaction */
  async get<Input = unknown>(owner: string, id: string): Promise<TransactionView<Input>> {
    const intent = gidPattern.test(id.toLowerCase()) ? await this.intents.byId(id) : undefined;
    if (intent?.owner !== owner) throw new Problem('not-found', 'You have no transaction with this id');
    return toView(intent);
  }
}

/** PostgreSQL can store neither character, so a branch with such a payload would fail at each attempt, and never end. */
function requireStorable(branches: readonly Branch[]): void {
  JSON.stringify(branches, (key, value: unknown) => {
    if ([key, value].some((text) => typeof text === 'string' && /[\0\p{Surrogate}]/u.test(text)))
      throw new Problem(
        'validation-failed',
        'A text must contain neither a zero byte nor half of a surrogate pair',
      );
    return value;
  });
}

function toView<Input>({
  owner: _owner,
  branches: _branches,
  ...view
}: StoredIntent): TransactionView<Input> {
  return view as TransactionView<Input>;
}
