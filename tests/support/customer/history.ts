/** The record of all that customers have asked and were told. judge/judge.ts judges it without a shop. */

export type Json = Readonly<Record<string, unknown>>;

/** Values of `performance.now()` in the process of the test. */
export interface Period {
  readonly startedAtMs: number;
  readonly endedAtMs: number;
}

/** One HTTP request and its response. It contains no password and no token. */
export interface Exchange extends Period {
  /** The owner's name. It identifies the connection, also before the login. */
  readonly customer: string;
  /** Undefined before the login. */
  readonly accountId?: string | undefined;
  /** When the session began. A customer who drops the session token begins a new session. */
  readonly sessionSinceMs: number;
  /** True if the request carried a session token. */
  readonly sentToken: boolean;
  /** True if the response carried a session token. */
  readonly gotToken: boolean;
  readonly method: 'GET' | 'POST';
  readonly path: string;
  /** The header Idempotency-Key. */
  readonly key?: string | undefined;
  /** The header X-Consistency. */
  readonly consistency?: string | undefined;
  readonly body?: Json | undefined;
  /** 0 if no response arrived. */
  readonly status: number;
  readonly code?: string | undefined;
  readonly location?: string | undefined;
  readonly servedBy?: string | undefined;
  /** The headers X-Read-From and X-Replica-Lag-Ms. */
  readonly readFrom?: string | undefined;
  readonly lagMs?: number | undefined;
  readonly answer: Json;
}

/** Something that the test has done to the shop, and that a customer cannot observe through the API. */
export type HistoryEvent = Period &
  /** A failover with asynchronous replicas. The period begins when all replicas were last known to be current. */
  (
    | { readonly kind: 'loss' }
    /** The repair of a transaction that has diverged. */
    | { readonly kind: 'repair'; readonly id: string }
    /** A new price. `isCertain` is false if the outcome of the update is unknown. */
    | {
        readonly kind: 'price';
        readonly sku: string;
        readonly priceMinor: number;
        readonly isCertain: boolean;
      }
    /** Any other fault. It excuses nothing, and only helps the reader of a violation. */
    | { readonly kind: 'fault'; readonly text: string }
  );

export interface History {
  /** In the order in which they ended. */
  readonly exchanges: Exchange[];
  readonly events: HistoryEvent[];
}

export function sessionOf({ customer, sessionSinceMs }: Exchange): string {
  return `${customer} since ${sessionSinceMs}`;
}
