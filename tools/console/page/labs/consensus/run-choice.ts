import {
  runCommit,
  simulatedProtocols,
  type CommitRun,
  type CommitScenario,
  type SimulatedProtocol,
} from '#simulator/commit/scenarios.js';
import type { Choice } from './simulation.js';

/** The protocol is the chosen act. */
export function runChoice(
  { act, scenario, actions }: Choice,
  untilMs?: number,
): CommitRun & { readonly protocol: SimulatedProtocol } {
  const protocol = simulatedProtocols[act] ?? '2pc';
  return {
    protocol,
    ...runCommit(protocol, scenario as CommitScenario, {
      actions,
      ...(untilMs !== undefined && { untilMs }),
    }),
  };
}

export function heldKindOf(protocol: SimulatedProtocol): 'locked' | 'reserved' {
  return protocol === 'tcc' ? 'reserved' : 'locked';
}
