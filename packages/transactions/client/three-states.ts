import { createParamDecorator, type ExecutionContext } from '@nestjs/common';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { adminTokenHeader, isUnsafeProtocol, protocolNames, type ProtocolName } from '#contract/choices.js';
import { isErrorCode, type ErrorCode } from '#contract/errors/codes.js';
import { isRejection } from '#contract/errors/outcome.js';
import { Problem } from '#contract/errors/problem.js';
import { idempotencyKeySchema } from '#contract/idempotency-key.js';
import { findName } from '#input/names.js';
import { failedReplies } from '#service-kit/http/customer-results.js';
import { currentScope } from '#service-kit/logging/correlation.js';

/** The HTTP side of a request that begins a transaction. */

export const IdempotencyKey = createParamDecorator((_: unknown, context: ExecutionContext): string =>
  idempotencyKeyOf(context.switchToHttp().getRequest<FastifyRequest>()),
);

export function idempotencyKeyOf({ headers }: FastifyRequest): string {
  const key = headers['idempotency-key']?.toString();
  if (key === undefined || key === '') {
    throw new Problem('idempotency-key-missing', undefined, {
      errors: [{ field: 'Idempotency-Key', message: 'send a unique value, and the same one in a retry' }],
    });
  }
  const parsed = idempotencyKeySchema.safeParse(key);
  if (parsed.success) return parsed.data;
  const errors = parsed.error.issues.map(({ message }) => ({ field: 'Idempotency-Key', message }));
  throw new Problem('idempotency-key-invalid', undefined, { errors });
}

export interface ProtocolChoice {
  readonly protocol: ProtocolName;
  /**
   * True if the caller may not begin a transaction with this protocol. `protocol-not-allowed` promises no effect, so a request
   * whose idempotency key is known must still get the answer of that key.
   */
  readonly isRetryOnly: boolean;
}

/**
 * Returns the protocol of a request. Orders, transfers and the transactions of added services all pass here.
 *
 * @param fallback the shop's default. The operator has chosen it, so everyone may name it.
 * @param allowsUnsafe true if a customer may choose a protocol that can break the invariants
 * @throws Problem `unknown-protocol`
 */
export function chooseProtocol(
  asked: string | undefined,
  fallback: ProtocolName,
  allowsUnsafe = false,
): ProtocolChoice {
  const protocol = asked === undefined ? fallback : findName(asked, protocolNames);
  if (protocol === undefined) {
    const message = `must be one of ${protocolNames.join(', ')}`;
    throw new Problem('unknown-protocol', `protocol: ${message}`, {
      errors: [{ field: 'protocol', message }],
    });
  }
  const isAllowed =
    !isUnsafeProtocol(protocol) ||
    protocol === fallback ||
    allowsUnsafe ||
    currentScope()?.isOfOperator === true;
  return { protocol, isRetryOnly: !isAllowed };
}

/**
 * As `chooseProtocol`, for a request without an idempotency key.
 * @throws Problem `unknown-protocol` or `protocol-not-allowed`
 */
export function parseProtocol(
  asked: string | undefined,
  fallback: ProtocolName,
  allowsUnsafe = false,
): ProtocolName {
  const { protocol, isRetryOnly } = chooseProtocol(asked, fallback, allowsUnsafe);
  if (isRetryOnly) throw protocolNotAllowed(protocol);
  return protocol;
}

export function protocolNotAllowed(protocol: ProtocolName): Problem {
  const message =
    `${protocol} can destroy money and stock. Choose saga, tcc or 2pc, or send this shop's admin token in the header ` +
    `${adminTokenHeader}, as a command with --admin-token-file does. ` +
    'The value orders.allowUnsafeProtocols=true allows it for every customer';
  return new Problem('protocol-not-allowed', `Nothing was done: the protocol ${message}`, {
    errors: [{ field: 'protocol', message }],
  });
}

/** Rejections that the shop causes, rather than the customer's request, balance or the stock. */
const faultCodes: ReadonlySet<string | undefined> = new Set<ErrorCode>([
  'participant-unavailable',
  'unknown-participant',
  'unknown-action',
  'invalid-payload',
  'prepared-transactions-off',
  'coordinator-restarted',
  'aborted-alone',
  'cancelled',
]);

interface View {
  readonly status: 'PENDING' | 'CONFIRMED' | 'REJECTED';
  readonly code?: string | undefined;
}

/**
 * Sets the status of the response, and returns its body: 201 confirmed, 202 unknown, or the problem of the rejection.
 *
 * @param member name under which the problem contains the view
 */
export function threeStates(member: string, view: View, reply: FastifyReply): object {
  if (view.status === 'PENDING' || faultCodes.has(view.code)) failedReplies.add(reply);
  switch (view.status) {
    case 'CONFIRMED':
      void reply.status(201);
      return view;
    case 'PENDING':
      void reply.status(202).header('Retry-After', '1');
      return view;
    case 'REJECTED': {
      const { code = 'cancelled' } = view;
      // The code of an added service's refusal is not in the table. It gets the status and title of `cancelled`.
      const problem = isErrorCode(code)
        ? new Problem(code)
        : new Problem('cancelled', `The reason is ${code}`);
      // Only 409 and 422 tell a client that the outcome is final. Some codes have another status on other routes.
      const status = isRejection(problem.httpStatus) ? problem.httpStatus : 409;
      void reply.status(status).header('Content-Type', 'application/problem+json; charset=utf-8');
      return { ...problem.toDetails(), status, code, [member]: view };
    }
  }
}
