import { session, openVisitorSession } from './session.js';

/** Response of the console that is not a success. `code` is stable, and has a text in each language. */
export class ApiError extends Error {
  constructor(
    readonly code: string,
    /** In English; empty if it says no more than the code. */
    readonly detail = '',
  ) {
    super(detail || code);
    this.name = 'ApiError';
  }
}

interface ProblemBody {
  readonly code?: string;
  readonly detail?: string;
  readonly errors?: ReadonlyArray<{ readonly field: string; readonly message: string }>;
}

type Answer = (method: string, path: string, body: unknown) => Promise<unknown>;
let recordedAnswer: Answer | undefined;

/** An exported page has no server. @param answer returns undefined for a call that it cannot answer */
export function answerCallsWith(answer: Answer): void {
  recordedAnswer = answer;
}

/** Calls the console. The caller names the type from packages/contract/console. @throws ApiError */
export async function call<Result>(method: string, path: string, body?: unknown): Promise<Result> {
  if (recordedAnswer !== undefined) {
    const recorded = await recordedAnswer(method, path, body);
    if (recorded === undefined) throw new ApiError('not-found');
    return recorded as Result;
  }
  const response = await send(method, path, body);
  const content: unknown = response.status === 204 ? undefined : await response.json();
  if (response.ok) return content as Result;
  const { code = 'internal', detail, errors = [] } = content as ProblemBody;
  // The session has expired, or the shop has a new admin token.
  if (code === 'session-required') {
    await openVisitorSession();
    return call(method, path, body);
  }
  const fields = errors.map(({ field, message }) => `${field} ${message}`).join('; ');
  throw new ApiError(code, fields || detail);
}

/** Ends all injected faults, except pauses. The list of faults shows whether it worked. */
export function healAll(): void {
  void call('POST', '/api/heal').catch(() => undefined);
}

async function send(method: string, path: string, body: unknown): Promise<Response> {
  if (session.value === undefined) await openVisitorSession();
  try {
    return await fetch(path, {
      method,
      headers: {
        authorization: `Bearer ${session.value?.token}`,
        ...(body !== undefined && { 'content-type': 'application/json' }),
      },
      ...(body !== undefined && { body: JSON.stringify(body) }),
    });
  } catch {
    throw new ApiError('console-unavailable');
  }
}
