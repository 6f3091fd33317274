import type { CommitProtocolName } from '#protocols/commit/catalogue.js';
import type { Member } from '#protocols/consensus/member.js';
import { holdsOf } from '#protocols/trace/measure.js';
import { parseActions, type Action } from '../group/action.js';
import { Group } from '../group/group.js';
import { runGroup } from '../group/run-group.js';
import { Coordinator } from './coordinator.js';
import { Customer } from './customer.js';
import { nameOfCommitMessage, type CommitMessage } from './messages.js';
import { Participant, ThreePhaseParticipant } from './participant.js';

/** Weaknesses of two-phase commit. */
export const commitScenarios = [
  'participants-block',
  'coordinator-single-point-of-failure',
  'partial-commit-messages',
  'over-cautious-abort',
] as const;
export type CommitScenario = (typeof commitScenarios)[number];

export const simulatedProtocols = ['2pc', '3pc', 'tcc', 'saga'] as const satisfies CommitProtocolName[];
export type SimulatedProtocol = (typeof simulatedProtocols)[number];

const branches = ['inventory', 'account', 'order'] as const;
const members = ['customer', 'coordinator', ...branches] as const;
/** Constant, so that the scenarios can name the moment of a fault. */
const delayMs = 100;
export const commitUntilMs = 6_500;

/** When all votes have arrived and the decision leaves. The last step of a saga takes its place. */
const decisionMs: Readonly<Record<SimulatedProtocol, number>> = {
  ...{ '2pc': 700, '3pc': 900, tcc: 300, saga: 500 },
};
/** Numbers of the messages with the decision. */
const decisions: Readonly<Record<SimulatedProtocol, readonly number[]>> = {
  ...{ '2pc': [8, 9, 10], '3pc': [14, 15, 16], tcc: [8, 9, 10], saga: [6] },
};

/** The same fault at the same point of each protocol. */
const faults: Readonly<Record<CommitScenario, (protocol: SimulatedProtocol) => string>> = {
  // Before the last response arrives.
  'participants-block': (protocol) => `${decisionMs[protocol] - 50} stop coordinator\n5000 start coordinator`,
  // The decision is on disk, and its messages never leave.
  'coordinator-single-point-of-failure': (protocol) => {
    const atMs = decisionMs[protocol] + 1;
    const lost = decisions[protocol].map((message) => `${atMs} drop ${message}`);
    return [`${atMs} stop coordinator`, ...lost, '4000 start coordinator'].join('\n');
  },
  'partial-commit-messages': (protocol) => `${decisionMs[protocol] + 50} cut inventory\n5000 join inventory`,
  // The response is on its way.
  'over-cautious-abort': () => '250 cut inventory\n4500 join inventory',
};

export interface CommitRun {
  readonly group: Group<CommitMessage>;
  readonly members: ReadonlyMap<string, Member<CommitMessage>>;
}

/**
 * Returns the simulated processes that will execute one order, at simulated time 0.
 * @param actions the faults that a user of the console has added, besides the scenario's own fault
 */
export function newCommitGroup(
  protocol: SimulatedProtocol,
  scenario: CommitScenario,
  actions: readonly Action[],
): Group<CommitMessage> {
  return new Group<CommitMessage>({
    members,
    seed: 1,
    actions: [...parseActions(faults[scenario](protocol)), ...actions],
    delayMs: [delayMs, delayMs],
    nameOf: nameOfCommitMessage,
  });
}

/** Runs one order under a fault. */
export function runCommit(
  protocol: SimulatedProtocol,
  scenario: CommitScenario,
  { actions = [], untilMs = commitUntilMs }: { actions?: readonly Action[]; untilMs?: number } = {},
): CommitRun {
  const group = newCommitGroup(protocol, scenario, actions);
  return { group, members: runGroup(group, (name) => newCommitMember(protocol, name), untilMs) };
}

export function newCommitMember(protocol: SimulatedProtocol, name: string): Member<CommitMessage> {
  if (name === 'customer') return new Customer();
  if (name === 'coordinator') return new Coordinator(protocol, branches);
  const branch = branches.indexOf(name as (typeof branches)[number]);
  return protocol === '3pc' ? new ThreePhaseParticipant(branch) : new Participant(branch);
}

export interface CommitOutcome {
  readonly protocol: SimulatedProtocol;
  readonly order: Customer['state'];
  /** Time until the customer knew the outcome. */
  readonly knownAfterMs: number;
  /** Longest time for which a service held locks, or a reservation. */
  readonly heldMs: number;
}

export function observeCommit(protocol: SimulatedProtocol, scenario: CommitScenario): CommitOutcome {
  const { group, members: all } = runCommit(protocol, scenario);
  const answer = group.events.find(({ process, what }) => process === 'customer' && what.kind === 'received');
  return {
    protocol,
    order: (all.get('customer') as Customer).state,
    knownAfterMs: (answer?.atUs ?? Infinity) / 1_000,
    heldMs: Math.max(0, ...holdsOf(group.events).map(({ ms }) => ms)),
  };
}
