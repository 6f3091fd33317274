import { randomBytes, randomUUID } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { z } from 'zod';

import { tokenSchema } from '#contract/account/schemas.js';
import { isRejection, type Cause } from '#contract/errors/outcome.js';
import { Failure } from './failure.js';
import { describeLastAnswer, type Answer, type Call, type FrontDoorClient } from './front-door-client.js';
import { openAccount, type Account, type Credentials } from './open-account.js';
import { callUntilAnswered, type RetriedAnswer } from './retry.js';
import { isSessionLost, SessionClient } from './session-client.js';

export interface NewOrder {
  readonly items: ReadonlyArray<{ readonly sku: string; readonly quantity: number }>;
  readonly protocol?: string | undefined;
  /** Input for added services, by the name of the service. */
  readonly data?: Readonly<Record<string, unknown>> | undefined;
}

export interface NewTransfer {
  readonly toAccountId: string;
  readonly amountMinor: number;
  readonly protocol?: string | undefined;
}

/** UNKNOWN: no result arrived before the deadline. FAILED: the call had no effect, and no order was recorded. */
export type Outcome = 'CONFIRMED' | 'REJECTED' | 'PENDING' | 'UNKNOWN' | 'FAILED';

/** Result of an order or a transfer. */
export interface PlacedOrder {
  readonly outcome: Outcome;
  /** Why the last attempt did not succeed. */
  readonly cause?: Cause | undefined;
  readonly id?: string | undefined;
  readonly code?: string | undefined;
  /** Why the call has FAILED, in the words of the shop. */
  readonly detail?: string | undefined;
  /** Total of an order, or amount of a transfer. */
  readonly totalMinor?: number | undefined;
  readonly idempotencyKey: string;
  readonly servedBy: string;
  /** Time until the outcome was known, or until the last response. */
  readonly latencyMs: number;
  /** Time at which the shop first reported the order as pending. */
  readonly pendingAfterMs?: number | undefined;
  readonly attempts: number;
}

export interface PlaceOptions {
  /** Polls while the order is pending. */
  readonly wait?: boolean | undefined;
  /** Request id in every process, for faults and traces. */
  readonly correlationId?: string | undefined;
}

/** Order or transfer, or problem of its rejection. */
const outcomeSchema = z.object({
  id: z.string().optional(),
  orderId: z.string().optional(),
  status: z.union([z.string(), z.number()]).optional(),
  code: z.string().optional(),
  detail: z.string().optional(),
  // An order has no total while its prices cannot be read.
  totalMinor: z.number().nullish(),
  amountMinor: z.number().optional(),
  transfer: z.object({ id: z.string(), amountMinor: z.number() }).optional(),
  // A rejection contains the rejected order.
  order: z
    .object({ id: z.string(), totalMinor: z.number().nullish(), code: z.string().optional() })
    .optional(),
});

const pollIntervalMs = 200;
/** A token is valid for 15 minutes. */
const renewTokenAfterMs = 8 * 60_000;
/** A token of this age is still valid when the session renews it. */
export const maxResumedAgeMs = 6 * 60_000;
/** After this time, a login is the faster way. */
const resumeTimeoutMs = 1_000;
const defaultTimeoutMs = 30_000;
/** On a busy machine a password hash takes many seconds, and several attempts may end in a timeout. */
const defaultSetUpTimeoutMs = 120_000;
/** Sufficient for all orders of a run. */
export const defaultBalanceMinor = 100_000_000_000;

export interface SessionOptions {
  /** For a call with all its retries; 30 seconds by default. */
  readonly timeoutMs?: number;
}

export interface NewCustomer extends SessionOptions {
  /** First part of the owner's name, followed by random characters. */
  readonly name?: string;
  readonly openingBalanceMinor?: number;
  /** For the account and the first login, with all their retries; two minutes by default. */
  readonly setUpTimeoutMs?: number;
}

/**
 * Customer with a login. Orders are retried under one idempotency key until their outcome is known. Each read
 * includes the customer's own writes.
 */
export class CustomerSession<Customer extends Credentials = Credentials> {
  private token: { readonly text: Promise<string>; readonly atMs: number } | undefined;
  private readonly client: SessionClient;
  private readonly timeoutMs: number;

  constructor(
    private readonly frontDoor: FrontDoorClient,
    readonly customer: Customer,
    { timeoutMs = defaultTimeoutMs }: SessionOptions = {},
  ) {
    this.timeoutMs = timeoutMs;
    this.client = SessionClient.like(frontDoor);
  }

  /** Opens an account under a new name, and logs in. */
  static async open(
    frontDoor: FrontDoorClient,
    { name = 'customer', openingBalanceMinor = defaultBalanceMinor, ...options }: NewCustomer = {},
  ): Promise<CustomerSession<Account>> {
    const deadlineMs = performance.now() + (options.setUpTimeoutMs ?? defaultSetUpTimeoutMs);
    let account: Account | undefined;
    // Uses another name after a timeout, because the shop returns the id of an account only once.
    while (account === undefined) {
      const credentials = {
        owner: `${name}-${randomBytes(6).toString('hex')}`,
        password: randomBytes(12).toString('base64url'),
      };
      account = await openAccount(
        frontDoor,
        credentials,
        openingBalanceMinor,
        deadlineMs - performance.now(),
      );
    }
    const session = new CustomerSession(frontDoor, account, options);
    await session.bearerToken(deadlineMs - performance.now());
    return session;
  }

  /** Opened one after another, since each customer costs the shop two password hashes. */
  static async openMany(
    frontDoor: FrontDoorClient,
    count: number,
    options?: NewCustomer,
  ): Promise<CustomerSession<Account>[]> {
    const sessions: CustomerSession<Account>[] = [];
    while (sessions.length < count) sessions.push(await CustomerSession.open(frontDoor, options));
    return sessions;
  }

  /** Token that is valid for some more minutes. @throws Failure if the customer cannot log in */
  bearerToken(timeoutMs = this.timeoutMs): Promise<string> {
    const { token } = this;
    if (token !== undefined && performance.now() - token.atMs < renewTokenAfterMs) return token.text;
    // Concurrent calls share one login.
    const text = this.logIn(timeoutMs).catch((error: unknown) => {
      this.token = undefined;
      throw error;
    });
    this.token = { text, atMs: performance.now() };
    return text;
  }

  /** The subject of the customer's token, a JWT. */
  async accountId(): Promise<string> {
    return subjectOf(await this.bearerToken());
  }

  /**
   * Continues with the token of an earlier login, if the shop still accepts the token and has its account. A login costs
   * the shop a password hash.
   *
   * @param token at most `maxResumedAgeMs` old
   */
  async resume(token: string): Promise<boolean> {
    const path = `/api/accounts/${encodeURIComponent(subjectOf(token))}`;
    const timeoutMs = Math.min(this.timeoutMs, resumeTimeoutMs);
    const { status } = await this.frontDoor.call({ method: 'GET', path, token, timeoutMs });
    if (status === 200) this.token = { text: Promise.resolve(token), atMs: performance.now() };
    return status === 200;
  }

  private async logIn(timeoutMs: number): Promise<string> {
    const { owner, password } = this.customer;
    const call = { method: 'POST', path: '/api/tokens', body: { owner, password } } as const;
    const deadlineMs = performance.now() + timeoutMs;
    const { answer } = await callUntilAnswered(
      (attemptMs) => this.frontDoor.call({ ...call, timeoutMs: attemptMs }),
      deadlineMs,
    );
    const body = answer.kind === 'answer' ? tokenSchema.safeParse(answer.body) : undefined;
    if (!body?.success)
      throw new Failure(`${owner} could not log in: ${describeLastAnswer(answer)}`, { answer });
    return body.data.token;
  }

  /** Places one order, and retries it under the same idempotency key until the timeout. */
  placeOrder(order: NewOrder, options: PlaceOptions = {}): Promise<PlacedOrder> {
    return this.begin('/api/orders', order, options);
  }

  /** Sends money to another account, with the same retries as an order. */
  transfer(transfer: NewTransfer, options: PlaceOptions = {}): Promise<PlacedOrder> {
    return this.begin('/api/transfers', transfer, options);
  }

  private async begin(
    path: string,
    body: object,
    { wait, correlationId }: PlaceOptions,
  ): Promise<PlacedOrder> {
    const idempotencyKey = randomUUID();
    const started = performance.now();
    const deadline = started + this.timeoutMs;
    const headers = {
      'idempotency-key': idempotencyKey,
      ...(correlationId !== undefined && { 'x-correlation-id': correlationId }),
    };
    const call = { method: 'POST', path, body, headers } as const;
    const { attempts, ...retried } = await callUntilAnswered(() => this.call(call), deadline);
    const placed = readOutcome(retried);
    const pendingAfterMs = placed.outcome === 'PENDING' ? performance.now() - started : undefined;
    const final =
      wait === true && placed.outcome === 'PENDING' && placed.id !== undefined
        ? await this.poll(`${path}/${placed.id}`, placed, deadline)
        : placed;
    return { ...final, idempotencyKey, latencyMs: performance.now() - started, pendingAfterMs, attempts };
  }

  private async poll(path: string, pending: ReadOutcome, deadline: number): Promise<ReadOutcome> {
    const call = { method: 'GET', path } as const;
    for (;;) {
      const { answer } = await callUntilAnswered(() => this.call(call), deadline);
      const read = readOutcome({ answer, outcome: answer.outcome });
      // A read that fails says nothing about the order.
      if (answer.outcome === 'success' && read.outcome !== 'PENDING') return read;
      if (performance.now() >= deadline) return pending;
      await delay(pollIntervalMs);
    }
  }

  /** Makes one call as this customer. */
  async call(call: Call): Promise<Answer> {
    const answer = await this.client.call({ ...call, token: await this.bearerToken() });
    return answer.kind === 'answer' && isSessionLost(answer.body) ? this.call(call) : answer;
  }
}

function subjectOf(token: string): string {
  const [, claims = ''] = token.split('.');
  return z.object({ sub: z.string() }).parse(JSON.parse(Buffer.from(claims, 'base64url').toString())).sub;
}

type ReadOutcome = Pick<
  PlacedOrder,
  'outcome' | 'cause' | 'id' | 'code' | 'detail' | 'totalMinor' | 'servedBy'
>;

function readOutcome({ answer, outcome: ofAttempts }: Omit<RetriedAnswer, 'attempts'>): ReadOutcome {
  const { cause } = answer;
  const withoutResult = ofAttempts === 'unknown' ? 'UNKNOWN' : 'FAILED';
  if (answer.kind === 'unknown') return { outcome: withoutResult, cause, code: answer.reason, servedBy: '' };
  const { servedBy } = answer;
  const body = outcomeSchema.safeParse(answer.body);
  const read = body.success ? body.data : {};
  const { id, orderId, code, detail, totalMinor, amountMinor, status: named, order, transfer } = read;
  const seen = {
    id: id ?? orderId ?? order?.id ?? transfer?.id,
    code: order?.code ?? code,
    totalMinor: totalMinor ?? order?.totalMinor ?? amountMinor ?? transfer?.amountMinor,
    cause,
    servedBy,
  };
  const outcome = statusOfOrder(answer, named) ?? withoutResult;
  return { outcome, ...seen, ...(outcome === 'FAILED' && detail !== undefined && { detail }) };
}

/** A rejection has status 409 or 422 and a problem in its body, whose `status` is a number. */
function statusOfOrder({ status, cause }: Answer, named: string | number | undefined): Outcome | undefined {
  if (named === 'CONFIRMED' || named === 'REJECTED' || named === 'PENDING') return named;
  if (cause === 'pending') return 'PENDING';
  return isRejection(status) ? 'REJECTED' : undefined;
}
