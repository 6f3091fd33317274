import type { TraceStep } from '../traced-order/trace-order.js';

/** The progress of an order whose transaction is traced. */
export const traceSteps: {
  readonly [Code in TraceStep['code']]: (
    step: Partial<Extract<TraceStep, { readonly code: Code }>>,
    noun?: string,
  ) => string;
} = {
  'no-outcome': ({ seconds }, noun = 'order') =>
    `the ${noun} has had no outcome ${seconds === undefined ? 'yet' : `for ${seconds} s`}`,
  'wait-for-end': () => 'waiting for the end of the transaction',
  'wait-for-processes': ({ processes = ['crashed processes'] }) =>
    `waiting for the restart of ${processes.join(', ')}`,
  'wait-for-branches': ({ services = ['all services'] }) =>
    `waiting for the branches of ${services.join(', ')}`,
  'wait-for-resume': ({ process = 'a paused process' }) => `waiting until ${process} continues`,
};

export function describeTraceStep(step: TraceStep, noun?: 'order' | 'transfer'): string {
  return (traceSteps[step.code] as (event: TraceStep, noun?: string) => string)(step, noun);
}
