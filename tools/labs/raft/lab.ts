import { z } from 'zod';
import type { ProtocolEvent } from '#protocols/trace/protocol-event.js';
import { serversOf } from '#simulator/raft/raft-member.js';
import {
  newRaftGroup,
  observeRaft,
  raftAct,
  raftScenarios,
  runRaftAct,
  type RaftOutcome,
  type RaftScenario,
} from '#simulator/raft/scenarios.js';
import { runProcesses } from '../shared/group/run-processes.js';
import type { Act, Lab, Step, Verdict } from '../shared/lab.js';

export interface RaftRun extends RaftOutcome {
  readonly scenario: RaftScenario;
  readonly members: readonly string[];
  /** Without heartbeats and their responses. */
  readonly events: readonly ProtocolEvent[];
  readonly isAsExpected: boolean;
}

export type RaftEvent =
  | Step<'course', { readonly scenario: RaftScenario }>
  | Step<'process', { readonly member: string; readonly pid: number }>
  | Act<'course', RaftRun>
  | Verdict<'lesson', Pick<RaftRun, 'scenario' | 'conflicts' | 'leaders'>>;

const params = z.strictObject({
  scenario: z.enum(raftScenarios).default('first-election'),
  compacted: z
    .boolean()
    .default(false)
    .meta({ onlyWith: { scenario: ['follower-dies'] } }),
  dieAt: z
    .int()
    .min(0)
    .max(4)
    .default(0)
    .meta({ onlyWith: { scenario: ['replication'] } }),
  seed: z.int().min(0).max(1e9).default(1),
  real: z.boolean().default(false),
  pace: z.number().min(1).max(1_000).default(20).meta({ unit: 'ms' }),
});

/** Shows elections and replication with the Raft core of the store. It needs no shop. */
export const raftLab: Lab<typeof params, RaftEvent, RaftRun> = {
  id: 'raft',
  params,
  needs: [],

  async run(host, { scenario, seed, real, pace, ...choices }, emit) {
    const act = raftAct(scenario, { seed, ...choices });
    emit({ kind: 'step', code: 'course', scenario });
    const group = real ? newRaftGroup(act, seed) : runRaftAct(act, seed);
    if (real)
      await runProcesses(host, group, {
        ...{ plan: { raft: act.plan }, untilMs: act.untilMs, pace },
        onStart: (member, pid) => emit({ kind: 'step', code: 'process', member, pid }),
      });
    const outcome = observeRaft(group.events);
    const run = {
      ...{ scenario, members: serversOf(act.plan), ...outcome },
      events: group.events.filter(({ what }) => !('message' in what && isRoutine(what.message))),
      isAsExpected: act.expected(outcome),
    };
    emit({ kind: 'act', code: 'course', ...run });
    return run;
  },

  judge: ({ scenario, isAsExpected: ok, conflicts, leaders }) => [
    { kind: 'verdict', code: 'lesson', ok, scenario, conflicts, leaders },
  ],
};

function isRoutine(message: string): boolean {
  return message === 'heartbeat' || message === 'ok';
}
