import type { PaxosMessage } from '#protocols/consensus/paxos/messages.js';
import type { PaxosPlan } from './paxos-group.js';

export const paxosScenarios = [
  'one-acceptor',
  'one-acceptor-dies',
  'first-come',
  'accept-only-once',
  'latecomer',
  'learn-first',
  'promise',
  'ignored-prepare',
  'forgetful-acceptor',
  'reused-number',
  'late-promise',
  'minority-read',
  'learners',
  'duel',
  'log',
] as const;
export type PaxosScenario = (typeof paxosScenarios)[number];

/** Choices of the user. Without them, the scenario has its own numbers. */
export interface PaxosChoices {
  readonly acceptors?: number | undefined;
  readonly learners?: number | undefined;
  /** How the learners learn a value, in the scenario `learners`. */
  readonly scheme: 1 | 2 | 3;
  /** A distinguished proposer ends the scenario `duel`. */
  readonly leader: boolean;
  readonly seed: number;
}

/** The group under one set of rules. */
export interface PaxosAct {
  /** Names its text in both front ends. */
  readonly code: string;
  readonly plan: PaxosPlan;
  /** See `parseActions`. */
  readonly actions: string;
  readonly untilMs: number;
  readonly extraDelayMs?: (from: string, to: string, message: PaxosMessage) => number;
  readonly delayMs?: readonly [number, number];
  readonly forgetful?: readonly string[];
  /** Number of values that the rules let the acceptors choose for one slot. */
  readonly chosen: 0 | 1 | 2;
}

interface Sizes {
  readonly acceptors: number;
  readonly majority: number;
}

const never = [1e9, 1e9] as const;

/** The protocol with all its rules. */
const complete: Omit<PaxosPlan, 'acceptors'> = {
  ...{ proposers: 2, learners: 0, distinguished: 0, maxSlots: 1 },
  ...{ retryMs: [90, 110], waitMs: [0, 50], acceptorRule: 'paxos', proposerRule: 'paxos' },
};

/** The acts of a scenario. They follow the derivation in "Paxos Made Simple", 2.2. */
export function paxosActs(scenario: PaxosScenario, choices: PaxosChoices): PaxosAct[] {
  const defaults: Partial<Record<PaxosScenario, number>> = { latecomer: 5, 'learn-first': 5, learners: 5 };
  const acceptors = scenario.startsWith('one-') ? 1 : (choices.acceptors ?? defaults[scenario] ?? 3);
  const majority = Math.floor(acceptors / 2) + 1;
  const learners =
    choices.learners ?? (scenario === 'learners' ? 4 : scenario === 'one-acceptor-dies' ? 1 : 0);
  const acts = outlines[scenario]({ acceptors, majority }, choices);
  return acts.map(({ rules = {}, ...act }) => {
    const distinguished = scenario === 'learners' ? distinguishedOf(choices.scheme, learners) : learners;
    return {
      chosen: 1,
      untilMs: 200,
      ...act,
      plan: { ...complete, acceptors, learners, distinguished, ...rules },
    };
  });
}

/** Scheme 1: every learner hears the acceptors. Scheme 2: one does. Scheme 3: two do. */
function distinguishedOf(scheme: 1 | 2 | 3, learners: number): number {
  return Math.min(learners, scheme === 1 ? learners : scheme - 1);
}

type ActOutline = Partial<PaxosAct> &
  Pick<PaxosAct, 'code' | 'actions'> & { readonly rules?: Partial<PaxosPlan> };

/** The actions that do the same to several members. */
function each(atMs: number, verb: string, from: number, to: number): string {
  const places = Array.from({ length: Math.max(0, to - from + 1) }, (_, index) => from + index);
  return places.map((place) => `${atMs} ${verb} acceptor-${place}\n`).join('');
}

/** Each acceptor is near one of three proposers, and receives its messages first. */
function nearOne(from: string, to: string): number {
  const place = (name: string): number => Number(name.split('-')[1]);
  return from.startsWith('proposer') && (place(to) - 1) % 3 !== place(from) - 1 ? 20 : 0;
}

const threeProposals = '0 request proposer-1 V1\n0 request proposer-2 V2\n0 request proposer-3 V3';

const outlines: Readonly<Record<PaxosScenario, (sizes: Sizes, choices: PaxosChoices) => ActOutline[]>> = {
  'one-acceptor': () => [
    {
      code: 'one-acceptor',
      rules: { proposers: 3, acceptorRule: 'first-only', proposerRule: 'one-phase', retryMs: never },
      actions: threeProposals,
      untilMs: 60,
    },
  ],
  'one-acceptor-dies': () => [
    {
      code: 'one-acceptor-dies',
      actions: `0 cut learner-1\n0 request proposer-1 V1\n50 stop acceptor-1\n50 join learner-1
                60 request proposer-2 V2\n200 start acceptor-1`,
      untilMs: 350,
    },
  ],
  'first-come': () => [
    {
      code: 'first-come',
      rules: { proposers: 3, acceptorRule: 'first-only', proposerRule: 'one-phase', retryMs: never },
      actions: threeProposals,
      extraDelayMs: nearOne,
      untilMs: 60,
      chosen: 0,
    },
  ],
  'accept-only-once': () => [
    {
      code: 'accept-only-once',
      rules: { proposers: 3, acceptorRule: 'first-only', proposerRule: 'one-phase', retryMs: [60, 80] },
      actions: threeProposals,
      extraDelayMs: nearOne,
      untilMs: 160,
      chosen: 0,
    },
  ],
  latecomer: () => [
    {
      code: 'latecomer',
      rules: { acceptorRule: 'same-value', proposerRule: 'one-phase', retryMs: never },
      actions: latecomer,
      untilMs: 100,
    },
  ],
  'learn-first': () => [{ code: 'learn-first', actions: latecomer, untilMs: 120 }],
  promise: () => [
    {
      code: 'promise',
      actions: '0 request proposer-1 V1\n25 request proposer-2 V2',
      extraDelayMs: (from, _to, { kind, number }) =>
        from === 'proposer-1' && kind === 'accept' && number === 1 ? 60 : 0,
      untilMs: 220,
    },
  ],
  'ignored-prepare': () =>
    (['talkative', 'paxos'] as const).map((acceptorRule) => ({
      code: acceptorRule === 'paxos' ? 'ignored-prepare' : 'answered-prepare',
      rules: { acceptorRule, retryMs: never, waitMs: never },
      actions: '0 request proposer-1 V1\n0 request proposer-2 V2',
      extraDelayMs: (from) => (from === 'proposer-1' ? 40 : 0),
      untilMs: 250,
    })),
  'forgetful-acceptor': ({ acceptors, majority }) => {
    // The two majorities have as few acceptors in common as possible.
    const first = acceptors - majority + 1;
    const actions =
      each(0, 'cut', majority + 1, acceptors) +
      '0 request proposer-1 V1\n' +
      each(50, 'stop', first, majority) +
      each(55, 'start', first, majority) +
      each(55, 'cut', 1, first - 1) +
      each(55, 'join', majority + 1, acceptors) +
      '60 request proposer-2 V2';
    const forgetful = Array.from({ length: majority - first + 1 }, (_, index) => `acceptor-${first + index}`);
    return [
      { code: 'forgetful-acceptor', actions, forgetful, untilMs: 120, chosen: 2 },
      { code: 'acceptor-with-disk', actions, untilMs: 120 },
    ];
  },
  'reused-number': () => {
    const actions =
      '0 request proposer-1 V1\n26 stop proposer-1\n28 start proposer-1\n30 request proposer-1 V2';
    const extraDelayMs: PaxosAct['extraDelayMs'] = (_from, _to, message) =>
      message.kind === 'accept' && message.value === 'V1' ? 60 : 0;
    return [
      { code: 'reused-number', actions, extraDelayMs, forgetful: ['proposer-1'], untilMs: 130, chosen: 2 },
      { code: 'proposer-with-disk', actions, extraDelayMs, untilMs: 130 },
    ];
  },
  'late-promise': () =>
    (['late-promises', 'paxos'] as const).map((proposerRule) => ({
      code: proposerRule === 'paxos' ? 'present-promise' : 'late-promise',
      rules: { proposerRule, retryMs: [45, 45] },
      actions: '0 request proposer-1 V1\n5 request proposer-2 V2',
      extraDelayMs: (from, to, { kind, number }) => {
        // The first acceptor does not hear of V2.
        if (from === 'proposer-2' && to === 'acceptor-1') return 200;
        return kind === 'promise' && number <= 3 && to === 'proposer-1' && from !== 'acceptor-1' ? 60 : 0;
      },
      untilMs: 200,
      chosen: proposerRule === 'paxos' ? 1 : 2,
    })),
  'minority-read': ({ acceptors, majority }) =>
    (['hasty-reads', 'paxos'] as const).map((proposerRule) => ({
      code: proposerRule === 'paxos' ? 'completed-read' : 'minority-read',
      rules: { proposers: 3, proposerRule, retryMs: never },
      actions:
        // The writer's Accept reaches one acceptor.
        '0 request proposer-1 V1\n40 cut proposer-1\n' +
        each(60, 'cut', majority + 1, acceptors) +
        '60 request proposer-2 no-op\n' +
        each(120, 'join', majority + 1, acceptors) +
        '120 cut acceptor-1\n120 request proposer-3 no-op',
      extraDelayMs: (from, to, { kind }) =>
        from === 'proposer-1' && kind === 'accept' && to !== 'acceptor-1' ? 40 : 0,
      untilMs: 180,
      chosen: proposerRule === 'paxos' ? 1 : 0,
    })),
  learners: () => {
    const actions = '0 request proposer-1 V1';
    return [
      { code: 'learners', rules: { proposers: 1 }, actions, untilMs: 80 },
      { code: 'learner-dies', rules: { proposers: 1 }, actions: `0 stop learner-1\n${actions}`, untilMs: 80 },
    ];
  },
  duel: (_sizes, { leader, seed }) => {
    // The second proposer always prepares between the Prepare and the Accept of the first.
    const startMs = 30 + (seed % 10);
    const actions = `0 request proposer-1 V1\n${startMs} request proposer-2 V2`;
    const extraDelayMs: PaxosAct['extraDelayMs'] = (_from, _to, { kind }) => (kind === 'accept' ? 30 : 0);
    const slow = { extraDelayMs, delayMs: [10, 10] } as const;
    const rules = { retryMs: never, waitMs: [0, 0] } as const;
    return [
      { code: 'duel', rules, actions, ...slow, untilMs: 2_000, chosen: 0 },
      leader
        ? {
            code: 'duel-leader',
            rules,
            actions: actions.replace('proposer-2', 'proposer-1'),
            ...slow,
            untilMs: 1_000,
          }
        : { code: 'duel-wait', rules: { ...rules, waitMs: [0, 200] }, actions, ...slow, untilMs: 2_000 },
    ];
  },
  log: () => [
    {
      code: 'log',
      rules: { maxSlots: 0, retryMs: [150, 170] },
      actions: `0 request proposer-1 op1\n50 request proposer-1 op2\n80 request proposer-1 op3
                110 request proposer-1 op4\n112 request proposer-1 op5\n140 stop proposer-1\n140 cut proposer-1
                150 request proposer-2 op6`,
      // The Accepts of op4 are lost with the leader.
      extraDelayMs: (_from, _to, message) => (message.kind === 'accept' && message.value === 'op4' ? 60 : 0),
      untilMs: 250,
    },
  ],
};

/** All acceptors but the first have accepted V1 when it returns. */
const latecomer = `0 stop acceptor-1\n0 request proposer-1 V1\n50 stop proposer-1\n50 start acceptor-1
                   55 request proposer-2 V2`;
