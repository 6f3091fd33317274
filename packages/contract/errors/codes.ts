import type { status as GrpcStatus } from '@grpc/grpc-js';

/**
 * All error codes of the API, with their title, HTTP status and gRPC status. Codes are part of the public
 * contract and do not change. Titles may change.
 */
export const errorCodes = {
  'bad-request': { http: 400, grpc: 'INVALID_ARGUMENT', title: 'The request is malformed' },
  'invalid-json': {
    http: 400,
    grpc: 'INVALID_ARGUMENT',
    title: 'The body is not valid JSON in UTF-8',
  },
  'validation-failed': {
    http: 400,
    grpc: 'INVALID_ARGUMENT',
    title: 'A field is missing or invalid',
  },
  'idempotency-key-missing': {
    http: 400,
    grpc: 'INVALID_ARGUMENT',
    title: 'The Idempotency-Key header is missing',
  },
  'idempotency-key-invalid': {
    http: 400,
    grpc: 'INVALID_ARGUMENT',
    title: 'The Idempotency-Key header is invalid',
  },
  'unknown-consistency': {
    http: 400,
    grpc: 'INVALID_ARGUMENT',
    title: 'The X-Consistency header names an unknown level or strategy',
  },
  'session-invalid': {
    http: 400,
    grpc: 'INVALID_ARGUMENT',
    title: 'The X-Session header has no valid token of this shop',
  },
  unauthenticated: { http: 401, grpc: 'UNAUTHENTICATED', title: 'A valid bearer token is required' },
  'wrong-credentials': { http: 401, grpc: 'UNAUTHENTICATED', title: 'The owner or the password is wrong' },
  forbidden: {
    http: 403,
    grpc: 'PERMISSION_DENIED',
    title: 'This account may not read or change this resource',
  },
  'protocol-not-allowed': {
    http: 403,
    grpc: 'PERMISSION_DENIED',
    title: 'This commit protocol needs the operator. Nothing was done.',
  },
  'session-foreign': {
    http: 403,
    grpc: 'PERMISSION_DENIED',
    title: 'The X-Session header has a token of another account',
  },
  'not-found': { http: 404, grpc: 'NOT_FOUND', title: 'Not found' },
  'unknown-account': { http: 404, grpc: 'NOT_FOUND', title: 'The account does not exist' },
  'unknown-fault': {
    http: 404,
    grpc: 'NOT_FOUND',
    title: 'The fault does not exist, or has ended',
  },
  'unknown-transaction': {
    http: 404,
    grpc: 'NOT_FOUND',
    title: 'No process and no log knows this transaction',
  },
  'method-not-allowed': {
    http: 405,
    grpc: 'UNIMPLEMENTED',
    title: 'This address does not support the method',
  },
  'sku-taken': { http: 409, grpc: 'ALREADY_EXISTS', title: 'A product with this SKU exists' },
  'owner-taken': { http: 409, grpc: 'ALREADY_EXISTS', title: 'An account with this owner exists' },
  'insufficient-funds': {
    http: 409,
    grpc: 'FAILED_PRECONDITION',
    title: 'The balance of the account is too low',
  },
  'balance-too-high': {
    http: 409,
    grpc: 'FAILED_PRECONDITION',
    title: 'The balance of the receiver would exceed its maximum',
  },
  'out-of-stock': { http: 409, grpc: 'FAILED_PRECONDITION', title: 'The stock is too low for this order' },
  'price-changed': {
    http: 409,
    grpc: 'ABORTED',
    title: 'The order has an outdated price: place it again',
  },
  'participant-unavailable': {
    http: 409,
    grpc: 'ABORTED',
    title: 'A service did not vote in time, so the transaction was aborted',
  },
  'unknown-participant': {
    http: 409,
    grpc: 'FAILED_PRECONDITION',
    title: 'The coordinator does not know a service of the transaction, so it was not begun',
  },
  'invalid-payload': {
    http: 409,
    grpc: 'FAILED_PRECONDITION',
    title: 'A service cannot accept the data of its branch, so the transaction was aborted',
  },
  'prepared-transactions-off': {
    http: 409,
    grpc: 'FAILED_PRECONDITION',
    title: 'This protocol needs prepared transactions, and a database has them disabled',
  },
  'coordinator-restarted': {
    http: 409,
    grpc: 'ABORTED',
    title: 'The coordinator restarted, so the transaction was aborted',
  },
  'aborted-alone': {
    http: 409,
    grpc: 'ABORTED',
    title: 'A service lost contact with the coordinator and aborted its branch',
  },
  'repair-refused': {
    http: 409,
    grpc: 'FAILED_PRECONDITION',
    title: 'The repair has changed nothing, because a person has to decide',
  },
  'repair-incomplete': { http: 409, grpc: 'ABORTED', title: 'The repair has begun, and cannot finish yet' },
  'undone-by-repair': {
    http: 409,
    grpc: 'ABORTED',
    title: 'The transaction was only partly done. A repair has returned its money and its items.',
  },
  cancelled: {
    http: 409,
    grpc: 'ABORTED',
    title: 'The transaction was cancelled',
  },
  'no-failpoints-here': {
    http: 409,
    grpc: 'FAILED_PRECONDITION',
    title: 'This stage has no coordinator, and so no failpoints',
  },
  'no-control-streams': {
    http: 409,
    grpc: 'FAILED_PRECONDITION',
    title: 'This stage has no control plane, so its settings cannot be changed while it runs',
  },
  'no-members-here': {
    http: 409,
    grpc: 'FAILED_PRECONDITION',
    title: 'This stage has no control plane, which would watch the processes',
  },
  'last-member': {
    http: 409,
    grpc: 'FAILED_PRECONDITION',
    title: 'The member is the last one of its service',
  },
  'limit-reached': {
    http: 409,
    grpc: 'RESOURCE_EXHAUSTED',
    title: 'The limit for this resource has been reached',
  },
  'session-lost': {
    http: 409,
    grpc: 'ABORTED',
    title: 'A failover may have lost a write of the session in X-Session: start a new one',
  },
  'failover-not-possible': {
    http: 409,
    grpc: 'FAILED_PRECONDITION',
    title: 'No replica can be promoted without losing acknowledged writes',
  },
  'evolve-running': {
    http: 409,
    grpc: 'FAILED_PRECONDITION',
    title: 'A run of evolve has not ended, and would undo this change',
  },
  'body-too-large': { http: 413, grpc: 'RESOURCE_EXHAUSTED', title: 'The body is larger than 64 KiB' },
  'unsupported-media-type': {
    http: 415,
    grpc: 'INVALID_ARGUMENT',
    title: 'Send the body as application/json',
  },
  'unknown-sku': { http: 422, grpc: 'FAILED_PRECONDITION', title: 'The product does not exist' },
  'unknown-receiver': {
    http: 422,
    grpc: 'FAILED_PRECONDITION',
    title: 'The receiving account does not exist',
  },
  'unknown-protocol': {
    http: 422,
    grpc: 'INVALID_ARGUMENT',
    title: 'The commit protocol does not exist',
  },
  'unknown-failpoint': {
    http: 422,
    grpc: 'INVALID_ARGUMENT',
    title: 'The failpoint does not exist',
  },
  'unknown-action': { http: 422, grpc: 'INVALID_ARGUMENT', title: 'The action does not exist' },
  'action-not-possible-here': {
    http: 422,
    grpc: 'INVALID_ARGUMENT',
    title: 'This failpoint does not support the action',
  },
  'unknown-target': {
    http: 422,
    grpc: 'INVALID_ARGUMENT',
    title: 'No process of this name reaches the failpoint',
  },
  'unknown-member': {
    http: 422,
    grpc: 'INVALID_ARGUMENT',
    title: 'The member does not exist, is down, or has another role',
  },
  'unknown-strategy': {
    http: 422,
    grpc: 'INVALID_ARGUMENT',
    title: 'The balancing strategy does not exist',
  },
  'weight-out-of-range': {
    http: 422,
    grpc: 'INVALID_ARGUMENT',
    title: 'A weight is a whole number from 1 to 1000',
  },
  'idempotency-key-reused': {
    http: 422,
    grpc: 'FAILED_PRECONDITION',
    title: 'The Idempotency-Key belongs to a request with another body',
  },
  'too-many-log-ins': {
    http: 429,
    grpc: 'RESOURCE_EXHAUSTED',
    title: 'Too many log-ins of this owner have failed. Retry after the time in Retry-After.',
  },
  'too-many-orders': {
    http: 429,
    grpc: 'RESOURCE_EXHAUSTED',
    title: 'Too many orders are in flight. Nothing was done: retry later.',
  },
  internal: { http: 500, grpc: 'INTERNAL', title: 'An internal error occurred' },
  'upstream-unavailable': {
    http: 503,
    grpc: 'UNAVAILABLE',
    title: 'A service of the shop is unavailable: retry',
  },
  'no-primary': {
    http: 503,
    grpc: 'UNAVAILABLE',
    title: 'No database server accepts writes. Nothing was written: retry.',
  },
  'no-synchronous-replica': {
    http: 503,
    grpc: 'UNAVAILABLE',
    title: 'No synchronous replica is available. Nothing was written: retry.',
  },
  'write-unconfirmed': {
    http: 504,
    grpc: 'DEADLINE_EXCEEDED',
    title: 'No replica has confirmed the write: its outcome is unknown',
  },
  'injected-failure': {
    http: 503,
    grpc: 'UNAVAILABLE',
    title: 'An operator makes this instance fail. Nothing was done: retry.',
  },
  overloaded: {
    http: 503,
    grpc: 'RESOURCE_EXHAUSTED',
    title: 'Too many requests are in flight: retry later',
  },
} as const satisfies Record<string, { http: number; grpc: keyof typeof GrpcStatus; title: string }>;

export type ErrorCode = keyof typeof errorCodes;

export function isErrorCode(value: string): value is ErrorCode {
  return Object.hasOwn(errorCodes, value);
}
