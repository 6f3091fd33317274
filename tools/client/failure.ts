/**
 * Error with a message for the user, printed without a stack. The message names the failed action, its cause
 * and the next step.
 */
export class Failure extends Error {
  /** Code of the problem in the shop's response, for example `unknown-transaction`. */
  readonly code: string | undefined;

  constructor(message: string, options?: ErrorOptions & { readonly code?: string | undefined }) {
    super(message, options);
    this.name = 'Failure';
    this.code = options?.code;
  }
}
