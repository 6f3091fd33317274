import { accountSchema } from '#contract/account/schemas.js';
import { Failure } from './failure.js';
import { describeLastAnswer, type FrontDoorClient } from './front-door-client.js';
import { callUntilAnswered } from './retry.js';

export interface Credentials {
  readonly owner: string;
  readonly password: string;
}

/** An account that was opened through the API. */
export interface Account extends Credentials {
  readonly id: string;
}

const conflict = 409;

/** Undefined if the owner has an account already, also from an attempt whose response was lost. */
export async function openAccount(
  frontDoor: FrontDoorClient,
  { owner, password }: Credentials,
  openingBalanceMinor: number,
  timeoutMs: number,
): Promise<Account | undefined> {
  const body = { owner, password, openingBalanceMinor };
  const call = { method: 'POST', path: '/api/accounts', body } as const;
  const { answer } = await callUntilAnswered(
    (attemptMs) => frontDoor.call({ ...call, timeoutMs: attemptMs }),
    performance.now() + timeoutMs,
  );
  if (answer.kind === 'answer' && answer.status === conflict) return undefined;
  if (answer.kind === 'unknown' || answer.status >= 300)
    throw new Failure(`The account of ${owner} could not be opened: ${describeLastAnswer(answer)}`, {
      answer,
    });
  return { owner, password, id: accountSchema.parse(answer.body).id };
}
