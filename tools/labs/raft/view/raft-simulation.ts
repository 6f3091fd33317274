import { raftTexts } from '../scenario-texts.js';
import type { Position, VoteRequest } from '#protocols/consensus/raft/messages.js';
import type { Role } from '#protocols/consensus/raft/raft.js';
import type { MemberState, Turn } from '#simulator/group/group.js';
import { nameOfEntry, RaftMember, type RaftMessage } from '#simulator/raft/raft-member.js';
import { newRaftGroup, raftAct, raftScenarios, type RaftScenario } from '#simulator/raft/scenarios.js';
import { raftLabels, raftRoles, raftSentences } from './sentences.js';
import {
  effectsOf,
  numberOf,
  seedOf,
  type Facts,
  type Simulation,
  type View,
} from '../../shared/view/simulation.js';

interface Server extends View {
  readonly role: Role;
  readonly term: number;
  readonly last: Position;
}

type RaftFacts = (Facts & { readonly kind: keyof typeof raftSentences }) | undefined;

export const simulation: Simulation<RaftMessage, Server> = {
  scenarios: raftScenarios,
  frameMs: 1,
  takesCommands: true,
  hidesLosses: true,
  textOf: (scenario, language) => raftTexts[language][scenario as RaftScenario],
  actsOf: () => [],
  setUp(choice) {
    const seed = seedOf(choice);
    const act = raftAct(choice.scenario as RaftScenario, {
      seed,
      compacted: choice.parameter('compacted') === 'true',
      dieAt: numberOf(choice, 'dieAt', 0, 4) ?? 0,
    });
    const group = newRaftGroup(act, seed, choice.actions);
    return { group, untilMs: act.untilMs, newMember: (name) => new RaftMember(name, act.plan), viewOf };
  },
  labelOf(message) {
    if (message.type === 'append' && message.entries[0] !== undefined)
      return [nameOfEntry(message.entries[0]), nameOfEntry(message.entries[0])];
    if (message.type === 'vote') return raftLabels[message.isGranted ? 'yes' : 'no'];
    if (message.type === 'vote-request' && message.isPreVote) return raftLabels.preVote;
    if (message.type !== 'appended') return raftLabels[message.type as 'append'];
    return raftLabels[!message.isMatch ? 'no' : message.index === message.previousIndex ? 'alive' : 'stored'];
  },
  isBackground: (message) =>
    [raftLabels.append, raftLabels.alive].includes(simulation.labelOf(message) as never),
  tell,
  sentences: raftSentences,
  shared: ['silent', 'votes', 'oldLog', 'voted', 'ignores', 'oldTerm', 'stores', 'applies', 'heartbeat'],
  repeating: ['heartbeat', 'mismatch', 'ignores', 'oldTerm', 'oldLog', 'retries'],
  legend: [
    'Each row is a log. Small number: the term. Filled: known to be committed. The ring of a server is its election timer, in ms.',
    '每行是一份日志。小数字：任期。实心：已知已提交。服务器上的圆环是选举计时器（ms）。',
  ],
};

function viewOf(name: string, { core }: RaftMember, { timers }: MemberState): Server {
  const { role, term, lastIndex } = core;
  const log = Array.from({ length: lastIndex }, (_, index) => {
    // `entryAt` returns nothing for an entry that was compacted into a snapshot. Such an entry is shown as "…".
    const entry = core.entryAt(index + 1);
    const isCommitted = index < core.committedIndex;
    return entry ? { text: nameOfEntry(entry), number: entry.term, isCommitted } : { text: '…', isCommitted };
  });
  const isVoter = core.members.some(({ id, isLearner }) => id === name && !isLearner);
  const [en, zh] = raftRoles[isVoter ? role : 'learner'];
  // The election timeout consists of two consecutive timers: a fixed period without messages from a leader (`silence`),
  // and a further delay (`election`). Only the timer that was set last is still valid.
  const [timer] = ['silence', 'election']
    .flatMap((one) => timers.get(one) ?? [])
    .sort((one, other) => other.round - one.round);
  return {
    role,
    term,
    log,
    last: { index: lastIndex, term: core.termAt(lastIndex) ?? 0 },
    state: [`${en}, term ${term}`, `${zh}，任期 ${term}`],
    ...(role === 'leader' ? { mark: role } : isVoter && { timer }),
  };
}

function tell(turn: Turn<RaftMessage>, before: Server, after: Server): RaftFacts {
  const { event } = turn;
  const { term: number } = after;
  const sent = effectsOf(turn, 'send')[0]?.message;
  if (event.kind === 'started') return undefined;
  if (after.role === 'leader' && before.role !== 'leader') return { kind: 'elected', number };
  if (sent?.type === 'vote-request') {
    if (event.kind === 'message')
      return { kind: event.message.type === 'vote' ? 'runs' : 'takesOver', number };
    return {
      kind: event.kind === 'request' ? 'campaigns' : before.role === 'follower' ? 'timeout' : 'retries',
      number: sent.term,
    };
  }
  const hasSteppedDown = before.role === 'leader' && after.role !== 'leader';
  if (event.kind === 'timer') {
    if (hasSteppedDown) return { kind: event.name === 'disk' ? 'handsOver' : 'noQuorum' };
    return event.name === 'silence' && effectsOf(turn, 'schedule').length > 0
      ? { kind: 'silent' }
      : undefined;
  }
  if (event.kind === 'request') {
    const [order, other = ''] = event.value.split('=');
    if (order === '/compact' || order === '/hang-disk') return { kind: order };
    if (after.role !== 'leader')
      return order?.startsWith('/') ? undefined : { kind: 'notLeader', value: event.value };
    if (after.log.length === before.log.length) return undefined;
    return order === '/add' || order === '/promote'
      ? { kind: order, other }
      : { kind: 'command', value: event.value };
  }
  const { from: other, message } = event;
  if (hasSteppedDown) return { kind: 'stepsDown', other, number };
  if (message.type === 'vote-request') {
    if (effectsOf(turn, 'schedule').some(({ timer }) => timer === 'disk'))
      return { kind: 'cannotVote', other };
    const kind = answerOf(message, sent, after);
    return kind && { kind, other, number: Math.max(number, message.term) };
  }
  const notes = effectsOf(turn, 'consensus');
  const value = notes.map((note) => note.value).join(', ');
  if (notes[0]?.step === 'learned') return { kind: 'snapshot', other };
  if (message.type !== 'append')
    return value === '' ? undefined : { kind: after.role === 'leader' ? 'commits' : 'applies', value };
  if (message.term < number) return { kind: 'oldTerm', other, number };
  if (sent?.type === 'appended' && !sent.isMatch) return { kind: 'mismatch', other };
  const removed = before.log.filter((entry, index) => entry.number !== after.log[index]?.number);
  if (removed.length > 0)
    return { kind: 'removes', other, value: removed.map(({ text }) => text).join(', ') };
  const [added] = after.log.slice(before.log.length);
  if (added !== undefined) return { kind: 'stores', other, value: added.text };
  if (value !== '') return { kind: 'applies', value };
  return message.entries.length === 0 && after.timer ? { kind: 'heartbeat', other, number } : undefined;
}

/** Returns how a server answered a request for its vote, or why it refused (Raft paper, 5.2 and 5.4.1). */
function answerOf(request: VoteRequest, sent: RaftMessage | undefined, { term, last }: Server) {
  if (sent?.type !== 'vote') return 'ignores';
  // Granted pre-votes get no steps of their own, because the step `runs` sums them up.
  if (sent.isGranted) return sent.isPreVote ? undefined : 'votes';
  if (request.term < term + Number(request.isPreVote)) return 'oldTerm';
  return (last.term - request.last.term || last.index - request.last.index) > 0 ? 'oldLog' : 'voted';
}
