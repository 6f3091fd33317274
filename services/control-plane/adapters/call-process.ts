import { Problem, type ProblemDetails } from '#contract/errors/problem.js';
import {
  pulseSchema,
  selfReplySchema,
  selfTimeoutMs,
  type Pulse,
  type SelfAction,
  type SelfReply,
} from '#contract/console/pulse.js';

const pulseTimeoutMs = 2_000;
const metricsTimeoutMs = 5_000;

/** @returns undefined if the process does not respond */
export async function readPulse(httpAddress: string): Promise<Pulse | undefined> {
  try {
    const response = await fetch(`http://${httpAddress}/pulse`, {
      signal: AbortSignal.timeout(pulseTimeoutMs),
    });
    return pulseSchema.parse(await response.json());
  } catch {
    return undefined;
  }
}

/** @returns undefined if the process does not respond */
export function readMetrics(httpAddress: string): Promise<string | undefined> {
  return fetch(`http://${httpAddress}/metrics`, { signal: AbortSignal.timeout(metricsTimeoutMs) })
    .then((response) => (response.ok ? response.text() : undefined))
    .catch(() => undefined);
}

/** Passes an operator's action to a process, with the operator's own token. @throws Problem */
export async function relayAction(
  httpAddress: string,
  action: SelfAction,
  authorization: string,
): Promise<SelfReply> {
  const response = await fetch(`http://${httpAddress}/self`, {
    method: 'POST',
    headers: { authorization, 'content-type': 'application/json' },
    body: JSON.stringify(action),
    signal: AbortSignal.timeout(selfTimeoutMs(action)),
  }).catch((cause: unknown) => {
    throw new Problem('upstream-unavailable', 'The process does not respond', { cause });
  });
  const body: unknown = await response.json();
  if (response.ok) return selfReplySchema.parse(body);
  const { code, detail } = body as ProblemDetails;
  throw new Problem(code, detail);
}
