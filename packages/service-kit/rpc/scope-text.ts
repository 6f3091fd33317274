import type { CallScope } from '../calls/call-scope.js';

/** The scope of a call as a text. No part contains a line break. */
export function formatScope({
  correlationId = '',
  consistency = '',
  session = '',
  traceparent,
  tracestate = '',
}: CallScope): string {
  if (traceparent !== undefined)
    return [correlationId, consistency, session, traceparent, tracestate].join('\n');
  if (consistency === '') return correlationId;
  return `${correlationId}\n${consistency}\n${session}`;
}

export function parseScope(text: string): CallScope {
  const [correlationId, consistency, session, traceparent, tracestate] = text.split('\n');
  return {
    correlationId,
    consistency: consistency || undefined,
    session: session || undefined,
    traceparent,
    tracestate,
  };
}
