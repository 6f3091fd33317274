/** An entry of the catalogue, and the means with which it changes the code of a service. */
import type { CommitProtocolName } from '#protocols/commit/catalogue.js';
import type { BranchHandler } from '#transactions/participant/branch-handler.js';
import { Participant } from '#transactions/participant/participant.js';

/** The services that a release can change. Only the first three can have a canary. */
export const canaryServices = ['order', 'inventory', 'account'] as const;
export const releasedServices = [...canaryServices, 'search', 'coordinator', 'control-plane'] as const;

export interface Release {
  /** In kebab-case. It selects the entry, and names its files. */
  readonly name: string;
  readonly service: (typeof releasedServices)[number];
  /** Restarts the whole shop with the change, under the same version number. Implied for a service without canaries. */
  readonly restartsShop?: true;
  /** The protocol of the orders while this release runs. */
  readonly protocol: CommitProtocolName;
  readonly isHarmless?: true;
  /** Adds Redis to the shop. */
  readonly needsCache?: true;
  /** Changes the code. It runs in the new version's process, before the service starts. */
  change(): void;
}

/** Replaces a method of an object or a prototype. `replacement` gets the correct method, and then the arguments. */
export function wrap<Method extends string, Args extends unknown[], Result>(
  target: Record<NoInfer<Method>, (...args: Args) => Result>,
  method: Method,
  replacement: (correct: (...args: Args) => Result, ...args: Args) => Result,
): void {
  const correct = target[method];
  target[method] = function (this: unknown, ...args: Args): Result {
    return replacement(correct.bind(this), ...args);
  };
}

/** Edits the text of a statement. Throws if the text lacks `from`, so that an outdated bug cannot become harmless. */
export function editSql(statement: { text: string }, from: string, to: string): void {
  if (!statement.text.includes(from)) throw new Error(`The statement no longer contains: ${from}`);
  statement.text = statement.text.replace(from, () => to);
}

/** Changes the payloads that the handler of `action` gets in the first step of each protocol. */
export function editPayloads<Payload>(
  action: BranchHandler<Payload>['action'],
  edit: (payload: Payload) => Payload,
): void {
  wrap(Participant.prototype, 'register', (register, handler: BranchHandler<Payload>) => {
    if (handler.action === action)
      for (const step of ['apply', 'try'] as const)
        wrap(handler, step, (correct, sql, branches) =>
          correct(
            sql,
            branches.map((branch) => ({ ...branch, payload: edit(branch.payload) })),
          ),
        );
    register(handler);
  });
}
