import { raftTexts } from '#pictures/consensus/raft-texts.js';
import { runGroup } from '#simulator/group/run-group.js';
import { nameOfEntry, nameOfRaftMessage, RaftMember } from '#simulator/raft/raft-member.js';
import {
  newRaftGroup,
  raftAct,
  raftScenarios,
  type RaftAct,
  type RaftScenario,
} from '#simulator/raft/scenarios.js';
import { inFlight, numberOf, seedOf, type Choice, type Simulation } from './simulation.js';

export const simulation: Simulation = {
  scenarios: raftScenarios,
  frameMs: 1,
  textOf: (scenario, language) => raftTexts[language][scenario as RaftScenario],
  actsOf: () => [],
  durationOf: (choice) => actOf(choice).untilMs,

  runUntil(choice, atMs) {
    const act = actOf(choice);
    const group = newRaftGroup(act, seedOf(choice), choice.actions);
    const members = runGroup(group, (name) => new RaftMember(name, act.plan), atMs);
    return {
      members: [...group.states].map(([name, state]) => {
        const { role, term, committed, log } = (members.get(name) as RaftMember).describe();
        const entries = log.map((entry, index) => ({
          text: nameOfEntry(entry),
          isCommitted: index < committed,
        }));
        return { name, state, doing: role, number: term, log: entries };
      }),
      messages: inFlight(group.messages, atMs, nameOfRaftMessage),
    };
  },
};

function actOf(choice: Choice): RaftAct {
  return raftAct(choice.scenario as RaftScenario, {
    seed: seedOf(choice),
    compacted: choice.parameter('compacted') === 'true',
    dieAt: numberOf(choice, 'dieAt', 0, 4) ?? 0,
  });
}
