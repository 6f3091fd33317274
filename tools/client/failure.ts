import type { Classification, Ending } from '#contract/errors/outcome.js';

interface FailureOptions extends ErrorOptions {
  readonly code?: string | undefined;
  readonly answer?: Classification & Ending;
}

/**
 * Error with a message for the user, printed without a stack. The message names the failed action, its cause
 * and the next step.
 */
export class Failure extends Error {
  /** Code of the problem in the shop's response, for example `unknown-transaction`. */
  readonly code: string | undefined;
  /** Status, outcome and cause of the last attempt, if a call to the shop has failed. */
  readonly answer: FailureOptions['answer'];

  constructor(message: string, options?: FailureOptions) {
    super(message, options);
    this.name = 'Failure';
    this.code = options?.code ?? options?.answer?.code;
    this.answer = options?.answer;
  }
}
