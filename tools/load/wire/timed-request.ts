/** Request with its times, in milliseconds since the start of the measurement. */
export interface TimedRequest {
  readonly number: number;
  readonly kind: number;
  readonly client: number;
  /** Random number from 0 to below 1, which selects path and body. */
  readonly choice: number;
  /** Scheduled time. In a closed loop, it is the sending time. */
  readonly dueMs: number;
  /**
   * Time at which the load tester processed the request. It is later than the schedule only if the load
   * tester itself was late.
   */
  readonly takenUpMs: number;
  /** Time of writing to a connection; NaN before. */
  sentMs: number;
  /** A retry: the first connection was closed without a byte of a response. */
  isRetry: boolean;
}

/** Reasons for a missing response. */
export type LossKind =
  /** No connection could be opened. */
  | 'connect'
  /** The connection ended before the response was complete. */
  | 'lost'
  | 'timeout'
  /** All connections were in use until the timeout. */
  | 'not-sent'
  /** The response was invalid. */
  | 'unreadable';
