import { STATUS_CODES } from 'node:http';
import { HttpStatus, type HttpException } from '@nestjs/common';
import { isErrorCode, type ErrorCode } from '#contract/errors/codes.js';

/** An error as the caller sees it. Unlike a `Problem`, it may have any status, and a code that the shop does not define. */
export interface ErrorResponse {
  /** The label of the metric `problems`, so the number of its values is limited. */
  readonly code: string;
  readonly httpStatus: number;
  readonly retryAfterMs?: number | undefined;
  toDetails(): object;
}

/** The shop's general code of a status. None of them promises that the request had no effect. */
export const codeOfStatus: Readonly<Record<number, ErrorCode>> = {
  400: 'bad-request',
  401: 'unauthenticated',
  403: 'forbidden',
  404: 'not-found',
  405: 'method-not-allowed',
  413: 'body-too-large',
  415: 'unsupported-media-type',
  500: 'internal',
};

/**
 * Converts an exception of Nest to problem details with the same status. Its message becomes `detail`, and the other
 * fields of its body become extension members (RFC 9457, section 3.2).
 */
export function fromHttpException(exception: HttpException): ErrorResponse {
  const status = exception.getStatus();
  const statusName = HttpStatus[status]?.toLowerCase().replaceAll('_', '-') ?? `status-${status}`;
  const general = codeOfStatus[status] ?? statusName;
  const title = STATUS_CODES[status] ?? 'Error';
  const { statusCode: _, message, error, errorCode = exception.errorCode, ...members } = bodyOf(exception);
  const own = members['code'] ?? errorCode;
  // The shop's codes make promises, such as "nothing was written", which only a `Problem` may give.
  const isOwnUsable = typeof own === 'number' || (typeof own === 'string' && own !== '' && !isErrorCode(own));
  const code = isOwnUsable ? String(own) : general;
  const texts = [message ?? error].flat().filter((text) => typeof text === 'string');
  const details = {
    ...(typeof message !== 'string' && { message }),
    ...(error !== title && { error }),
    ...(texts.length > 0 && { detail: texts.join('; ') }),
    ...members,
    type: `urn:tristate:problem:${encodeURIComponent(code)}`,
    title,
    status,
    code,
  };
  return { code: general, httpStatus: status, toDetails: () => details };
}

function bodyOf(exception: HttpException): Record<string, unknown> {
  const body = exception.getResponse();
  // As in `new BadRequestException(caught)`. The fields of a caught error are internals, such as the names of tables.
  if (body instanceof Error) return {};
  return typeof body === 'object' && !Array.isArray(body) ? { ...body } : { message: body };
}
