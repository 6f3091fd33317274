import type { ProtocolEvent } from '#protocols/trace/protocol-event.js';
import { parseActions, type Action } from '../group/action.js';
import { Group } from '../group/group.js';
import { runGroup } from '../group/run-group.js';
import { nameOfRaftMessage, RaftMember, serversOf, type RaftMessage, type RaftPlan } from './raft-member.js';

export const raftScenarios = [
  'first-election',
  'leader-dies',
  'old-leader-returns',
  'follower-dies',
  'split-vote',
  'new-member',
  'replication',
  'figure-8',
  'hung-disk',
  'partial-cut',
  'constrained-election',
] as const;
export type RaftScenario = (typeof raftScenarios)[number];

export interface RaftChoices {
  readonly seed: number;
  /** The leader compacts its log while the follower of `follower-dies` is down. */
  readonly compacted: boolean;
  /** Step of `replication` after which the leader crashes; 0: it does not. */
  readonly dieAt: number;
}

export interface RaftAct {
  readonly plan: RaftPlan;
  readonly actions: string;
  readonly untilMs: number;
  readonly extraDelayMs?: (from: string, to: string, message: RaftMessage) => number;
  /** Part of the result that proves the lesson. */
  readonly expected: (outcome: RaftOutcome) => boolean;
}

/** Stands for each entry that a server has received as part of a snapshot. */
const inSnapshot = '(snapshot)';

/** What an observer of all servers sees. */
export interface RaftOutcome {
  readonly leaders: ReadonlyArray<{ readonly term: number; readonly leader: string }>;
  /** Committed entries of each server, in the order of the log. */
  readonly committed: Readonly<Record<string, readonly string[]>>;
  /** Places of the log for which servers have committed different entries: always 0. */
  readonly conflicts: number;
  readonly messages: number;
}

const three = { servers: 3, voters: 3, elections: 'ordered' } as const;
const hasLeader = ({ leaders }: RaftOutcome): boolean => leaders.length > 0;
const has = ({ committed }: RaftOutcome, server: string, value: string): boolean =>
  committed[server]?.includes(value) === true;
const lastLeader = ({ leaders }: RaftOutcome): string | undefined => leaders.at(-1)?.leader;

/** All connections but those of server 3. */
const star = ['1 2', '1 4', '1 5', '2 4', '2 5', '4 5'].map((pair) =>
  pair.replace(/(\d) (\d)/, 'server-$1 server-$2'),
);

/** Server 1 is leader from about 150 ms on, where the elections are ordered. */
const acts: Readonly<Record<RaftScenario, (choices: RaftChoices) => RaftAct>> = {
  'first-election': () => ({
    ...{ plan: { ...three, elections: 'random' }, actions: '', untilMs: 350 },
    expected: hasLeader,
  }),
  'leader-dies': () => ({
    ...{ plan: three, actions: '200 request server-1 x=1\n260 stop server-1', untilMs: 560 },
    expected: (outcome) => lastLeader(outcome) !== 'server-1' && has(outcome, 'server-2', 'x=1'),
  }),
  'old-leader-returns': () => ({
    plan: three,
    actions: '200 cut server-1\n205 request server-1 lost\n450 request server-2 kept\n500 join server-1',
    untilMs: 640,
    expected: (outcome) => has(outcome, 'server-1', 'kept') && !has(outcome, 'server-1', 'lost'),
  }),
  'follower-dies': ({ compacted }) => ({
    plan: three,
    actions: `200 stop server-3\n210 request server-1 x=1\n240 request server-1 x=2
              ${compacted ? '290 request server-1 /compact\n' : ''}300 start server-3`,
    untilMs: 430,
    expected: (outcome) => has(outcome, 'server-3', compacted ? inSnapshot : 'x=2'),
  }),
  'split-vote': () => ({
    // Both candidates ask at the same time, and each receives one vote of the four.
    plan: { servers: 4, voters: 4, elections: 'tied' },
    actions: '',
    extraDelayMs: (from, to, { type, term }) =>
      type === 'vote-request' && term === 1 && pairs.has(`${from} ${to}`) ? 16 : 0,
    untilMs: 600,
    expected: hasLeader,
  }),
  'new-member': () => ({
    plan: { ...three, servers: 4 },
    actions: `190 request server-1 x=1\n230 request server-1 /add=server-4\n300 request server-1 /promote=server-4
              340 request server-1 x=2`,
    untilMs: 400,
    expected: (outcome) => has(outcome, 'server-4', 'x=1') && has(outcome, 'server-4', 'x=2'),
  }),
  replication: ({ dieAt }) => {
    // The entry is on the leader; on the followers; committed by the leader; committed by all.
    const atMs = [204, 213, 225, 245][dieAt - 1];
    const crash =
      atMs === undefined ? '' : `\n${atMs} ${dieAt === 1 ? 'cut' : 'stop'} server-1\n${atMs} stop server-1`;
    return {
      ...{ plan: three, actions: `200 request server-1 x=1${crash}`, untilMs: dieAt === 0 ? 260 : 520 },
      expected: (outcome) => outcome.conflicts === 0 && has(outcome, 'server-2', 'x=1') === (dieAt !== 1),
    };
  },
  'figure-8': () => ({
    plan: { servers: 5, voters: 5, elections: 'manual' },
    actions: `
      # Server 1 leads, and its entry reaches server 2 only.
      110 request server-1 /campaign
      170 unlink server-1 server-3\n170 unlink server-1 server-4\n170 unlink server-1 server-5
      171 request server-1 old\n195 stop server-1
      # Server 5 leads with the votes of 3 and 4, and its entries reach no other server.
      330 request server-5 /campaign\n386 request server-5 new\n390 cut server-5\n390 stop server-5
      # Server 1 leads again, and copies its old entry to a majority.
      395 link server-1 server-3\n395 link server-1 server-4\n395 link server-1 server-5
      396 start server-1\n420 request server-1 /campaign\n460 request server-1 /campaign
      600 cut server-1\n600 stop server-1
      # Server 5 has the newer entry, and leads again.
      601 join server-5\n605 start server-5\n740 request server-5 /campaign\n780 request server-5 /campaign`,
    extraDelayMs: (from, _to, message) => {
      if (message.type !== 'append') return 0;
      if (from === 'server-5' && message.term === 2) return 60;
      const isOwnEntry = message.entries.some(({ term }) => term === 3);
      return from === 'server-1' && isOwnEntry ? 150 : 0;
    },
    untilMs: 980,
    expected: (outcome) =>
      outcome.conflicts === 0 && has(outcome, 'server-3', 'new') && !has(outcome, 'server-3', 'old'),
  }),
  'hung-disk': () => ({
    plan: three,
    actions:
      '200 request server-1 /hang-disk\n205 request server-1 x=1\n450 request server-2 x=2\n450 request server-3 x=2',
    untilMs: 520,
    expected: (outcome) =>
      lastLeader(outcome) !== 'server-1' && has(outcome, lastLeader(outcome) ?? '', 'x=2'),
  }),
  'partial-cut': () => ({
    plan: three,
    actions: '200 unlink server-1 server-3\n450 request server-1 x=1',
    untilMs: 600,
    expected: (outcome) => outcome.leaders.length === 1 && has(outcome, 'server-2', 'x=1'),
  }),
  'constrained-election': () => ({
    // Server 3 misses an entry. Then it is the only one with a connection to a majority.
    plan: { servers: 5, voters: 5, elections: 'ordered' },
    actions: `200 cut server-3\n205 request server-1 x=1\n250 stop server-1\n251 start server-1\n251 join server-3
              ${star.map((pair) => `250 unlink ${pair}`).join('\n')}`,
    untilMs: 1_000,
    expected: ({ leaders }) => leaders.length === 1,
  }),
};

const pairs = new Set(['server-1 server-4', 'server-2 server-3', 'server-1 server-2', 'server-2 server-1']);

export function raftAct(scenario: RaftScenario, choices: RaftChoices): RaftAct {
  return acts[scenario](choices);
}

export function newRaftGroup(
  act: RaftAct,
  seed: number,
  actions: readonly Action[] = [],
): Group<RaftMessage> {
  return new Group<RaftMessage>({
    members: serversOf(act.plan),
    seed,
    actions: [...parseActions(act.actions), ...actions],
    nameOf: nameOfRaftMessage,
    ...(act.extraDelayMs !== undefined && { extraDelayMs: act.extraDelayMs }),
  });
}

export function runRaftAct(act: RaftAct, seed: number): Group<RaftMessage> {
  const group = newRaftGroup(act, seed);
  runGroup(group, (name) => new RaftMember(name, act.plan), act.untilMs);
  return group;
}

export function observeRaft(events: readonly ProtocolEvent[]): RaftOutcome {
  const leaders: Array<{ term: number; leader: string }> = [];
  const committed: Record<string, string[]> = {};
  const slots = new Map<number, Set<string>>();
  for (const { process, what } of events) {
    if (what.kind !== 'consensus') continue;
    if (what.step === 'elected') leaders.push({ term: what.number, leader: process });
    if (what.step === 'learned')
      committed[process] = Array.from(
        { length: what.slot },
        (_, index) => committed[process]?.[index] ?? inSnapshot,
      );
    if (what.step !== 'committed') continue;
    // After a restart, a server applies its log again.
    (committed[process] ??= [])[what.slot - 1] = what.value;
    slots.set(what.slot, (slots.get(what.slot) ?? new Set()).add(`${what.number} ${what.value}`));
  }
  const conflicts = [...slots.values()].filter(({ size }) => size > 1).length;
  const messages = events.filter(({ what }) => what.kind === 'sent').length;
  return { leaders, committed, conflicts, messages };
}
