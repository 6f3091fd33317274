import type { TraceStep } from '../traced-order/trace-order.js';

/** The progress of an order whose transaction is traced. */
export const traceSteps: {
  readonly [Code in TraceStep['code']]: (
    step: Extract<TraceStep, { readonly code: Code }>,
    noun?: string,
  ) => string;
} = {
  'no-outcome': ({ seconds }, noun = 'order') => `the ${noun} has had no outcome for ${seconds} s`,
  'wait-for-end': () => 'waiting for the end of the transaction',
  'wait-for-processes': ({ processes }) => `waiting for the restart of ${processes.join(', ')}`,
  'wait-for-branches': ({ services }) => `waiting for the branches of ${services.join(', ')}`,
  'wait-for-resume': ({ process }) => `waiting until ${process} continues`,
};

export function describeTraceStep(step: TraceStep, noun?: 'order' | 'transfer'): string {
  return (traceSteps[step.code] as (event: TraceStep, noun?: string) => string)(step, noun);
}
