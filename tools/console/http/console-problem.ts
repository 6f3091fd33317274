import { consoleProblems, type ConsoleProblemCode } from '#contract/console/problems.js';
import type { FieldError } from '#contract/errors/problem.js';

/** Error in a response of the console, as RFC 9457 problem details. */
export class ConsoleProblem extends Error {
  constructor(
    readonly code: ConsoleProblemCode,
    detail?: string,
    readonly errors?: readonly FieldError[],
  ) {
    super(detail ?? consoleProblems[code].title);
    this.name = 'ConsoleProblem';
  }

  get httpStatus(): number {
    return consoleProblems[this.code].http;
  }

  toDetails(): object {
    const { http, title } = consoleProblems[this.code];
    return {
      type: `urn:tristate:problem:${this.code}`,
      title,
      status: http,
      code: this.code,
      ...(this.message !== title && { detail: this.message }),
      ...(this.errors !== undefined && { errors: this.errors }),
    };
  }
}
