import { paxosActTitle, paxosTexts } from '#pictures/consensus/paxos-texts.js';
import type { ProtocolEvent } from '#protocols/trace/protocol-event.js';
import { runGroup } from '#simulator/group/run-group.js';
import { nameOfMessage, newPaxosMember } from '#simulator/paxos/paxos-group.js';
import { newPaxosGroup } from '#simulator/paxos/run-act.js';
import { paxosActs, paxosScenarios, type PaxosAct, type PaxosScenario } from '#simulator/paxos/scenarios.js';
import { inFlight, numberOf, seedOf, type Choice, type Simulation, type Entry } from './simulation.js';

/** A livelock goes on for ever, and is clear after this time. */
const maxShownMs = 1_000;

export const simulation: Simulation = {
  scenarios: paxosScenarios,
  frameMs: 1,
  textOf: (scenario, language) => paxosTexts[language][scenario as PaxosScenario],

  actsOf(choice, language) {
    const acts = actsOf(choice);
    return acts.length === 1 ? [] : acts.map(({ code }) => paxosActTitle(code, language) ?? code);
  },

  durationOf: (choice) => Math.min(maxShownMs, actOf(choice).untilMs),

  runUntil(choice, atMs) {
    const act = actOf(choice);
    const group = newPaxosGroup(act, seedOf(choice), choice.actions);
    runGroup(group, (name) => newPaxosMember(name, act.plan), atMs);
    return {
      members: [...group.states].map(([name, state]) => ({ name, state, ...stepsOf(group.events, name) })),
      messages: inFlight(group.messages, atMs, nameOfMessage),
    };
  },
};

function actsOf(choice: Choice): PaxosAct[] {
  return paxosActs(choice.scenario as PaxosScenario, {
    acceptors: numberOf(choice, 'acceptors', 3, 9),
    learners: numberOf(choice, 'learners', 0, 9),
    scheme: (numberOf(choice, 'scheme', 1, 3) ?? 1) as 1 | 2 | 3,
    leader: choice.parameter('leader') === 'true',
    seed: seedOf(choice),
  });
}

function actOf(choice: Choice): PaxosAct {
  const acts = actsOf(choice);
  const act = acts[choice.act] ?? acts[0];
  if (act === undefined) throw new Error(`the scenario ${choice.scenario} has no act`);
  return act;
}

/** An acceptor has a log of accepted values, a proposer one of chosen values. */
function stepsOf(
  events: readonly ProtocolEvent[],
  member: string,
): { doing: string; number: number; log: Entry[] } {
  const log: Entry[] = [];
  let [doing, last] = ['', 0];
  for (const { process, what } of events) {
    if (process !== member || what.kind !== 'consensus') continue;
    const { step, number, slot, value } = what;
    [doing, last] = [step, step === 'learned' || step === 'read' ? 0 : number];
    if (step !== 'promised' && step !== 'read')
      log[slot - 1] = { text: value, isCommitted: step !== 'accepted' };
  }
  return { doing, number: last, log: Array.from(log, (entry) => entry ?? { text: '–', isCommitted: false }) };
}
