import type { CustomerSession } from '#client/customer-session.js';
import type { Answer, Call } from '#client/front-door-client.js';
import { isWorthRetrying } from '#contract/errors/outcome.js';
import type { CustomerCall } from '#protocols/trace/customer.js';

/** Returns the same customer, who also writes each call into `calls`. Until the caller knows better, its outcome is a timeout. */
export function recordingCalls(customer: CustomerSession, calls: CustomerCall[]): CustomerSession {
  const call = async (sent: Call): Promise<Answer> => {
    await customer.bearerToken();
    const sentAtMs = Date.now();
    const answer = await customer.call(sent);
    const first = sent.path === '/api/transfers' ? 'transfer' : 'order';
    const request = sent.method === 'GET' ? 'look-up' : calls.length > 0 ? 'retry' : first;
    const servedBy = answer.kind === 'answer' ? answer.servedBy : undefined;
    // A call that certainly had no effect is no timeout, and has no events.
    if (calls.length === 0 && answer.outcome === 'failure' && isWorthRetrying(answer)) return answer;
    calls.push({
      request,
      sentAtMs,
      endedAtMs: Date.now(),
      outcome: 'timeout',
      status: answer.status,
      servedBy,
    });
    return answer;
  };
  return Object.assign(Object.create(customer) as CustomerSession, { call });
}
