import { commitTexts, protocolNames } from '#pictures/consensus/commit-texts.js';
import type { Outcome } from '#contract/console/attempt-outcome.js';
import type { LogRecord } from '#protocols/commit/messages.js';
import { waitsOf } from '#protocols/trace/measure.js';
import type { Customer } from '#simulator/commit/customer.js';
import { nameOfCommitMessage } from '#simulator/commit/messages.js';
import {
  commitScenarios,
  commitUntilMs,
  simulatedProtocols,
  type CommitScenario,
} from '#simulator/commit/scenarios.js';
import type { MemberState } from '#simulator/group/group.js';
import { inFlight, type Choice, type Simulation, type Moment } from './simulation.js';
import { heldKindOf, runChoice } from './run-choice.js';

const hub = 'coordinator';
const outcomes: Readonly<Record<string, Outcome>> = {
  ...{ committed: 'success', aborted: 'failure', unknown: 'timeout' },
};

/** One order, as a group of processes. */
export const commitGroup: Simulation = {
  scenarios: commitScenarios,
  frameMs: 10,
  textOf: (scenario, language) => commitTexts[language][scenario as CommitScenario],
  actsOf: () => simulatedProtocols.map((name) => protocolNames[name]),
  durationOf: () => commitUntilMs,
  runUntil,
};

/** One order at one moment: who knows what, and who holds locks. */
function runUntil(choice: Choice, atMs: number): Moment {
  const { protocol, group, members } = runChoice(choice, atMs);
  const waits = waitsOf(group.events);
  const shown = [...group.states].map(([name, state]): Moment['members'][number] => {
    const { doing, log } =
      name === 'customer'
        ? { doing: (members.get(name) as Customer).state, log: [] }
        : name === hub
          ? decisionOf(state)
          : workOf(state);
    const wait = waits.find(({ service, until }) => service === name && until === undefined);
    const outcome = name === 'customer' ? outcomes[doing] : undefined;
    return {
      ...{ name, state, doing, number: 0, log },
      ...(wait && { held: { kind: heldKindOf(protocol), ms: atMs - wait.from.atUs / 1_000 } }),
      ...(outcome && { outcome }),
    };
  });
  return { members: shown, hub, messages: inFlight(group.messages, atMs, nameOfCommitMessage) };
}

function decisionOf({ records }: MemberState): { doing: string; log: Moment['members'][number]['log'] } {
  const kinds = (records as LogRecord[]).map(({ kind }) => kind);
  const doing =
    kinds.length === 0 ? 'ready' : kinds.includes('end') ? 'ended' : kinds.length === 1 ? 'asks' : 'decided';
  return { doing, log: kinds.map((text) => ({ text, isCommitted: true })) };
}

/** The participants of 3PC and of the other protocols name their states differently. */
function workOf({ records }: MemberState): { doing: string; log: Moment['members'][number]['log'] } {
  const last: { readonly at?: string; readonly state?: string } | undefined = records.at(-1);
  const doing = last?.at ?? last?.state ?? 'untouched';
  return { doing: doing === 'waiting' ? 'prepared' : doing, log: [] };
}
