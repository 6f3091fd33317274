import { paxosActTitle, paxosTexts } from '../scenario-texts.js';
import type { PaxosMessage } from '#protocols/consensus/paxos/messages.js';
import { noOperation } from '#protocols/consensus/paxos/proposer.js';
import type { ProtocolEvent } from '#protocols/trace/protocol-event.js';
import type { Group, MemberState, Turn } from '#simulator/group/group.js';
import { observePaxos } from '#simulator/paxos/observe.js';
import { newPaxosMember } from '#simulator/paxos/paxos-group.js';
import { newPaxosGroup } from '#simulator/paxos/run-act.js';
import { paxosActs, paxosScenarios, type PaxosAct, type PaxosScenario } from '#simulator/paxos/scenarios.js';
import { columnsOf } from '../../shared/view/columns.js';
import { chosenWords, paxosLabel, paxosSentences, paxosState } from './sentences.js';
import {
  effectsOf,
  numberOf,
  seedOf,
  type Choice,
  type Entry,
  type Facts,
  type Simulation,
  type View,
} from '../../shared/view/simulation.js';

type PaxosFacts = (Facts & { readonly kind: keyof typeof paxosSentences }) | undefined;

/** Limits the simulated time. A livelock would never end, and the viewer can recognize it within this time. */
const maxShownMs = 1_000;

const countAcceptors = (names: Iterable<string>): number =>
  [...names].filter((name) => name.startsWith('acceptor')).length;

export const simulation: Simulation<PaxosMessage> = {
  scenarios: paxosScenarios,
  frameMs: 1,
  columnsOf,
  textOf: (scenario, language) => paxosTexts[language][scenario as PaxosScenario],
  actsOf(choice, language) {
    const acts = actsOf(choice);
    return acts.length === 1 ? [] : acts.map(({ code }) => paxosActTitle(code, language) ?? code);
  },
  setUp(choice) {
    const acts = actsOf(choice);
    const act = (acts[choice.act] ?? acts[0]) as PaxosAct;
    const group = newPaxosGroup(act, seedOf(choice), choice.actions);
    return {
      group,
      untilMs: Math.min(maxShownMs, act.untilMs),
      newMember: (name) => newPaxosMember(name, act.plan),
      viewOf: (name, _member, state) => viewOf(group.events, name, state),
    };
  },
  labelOf: paxosLabel,
  tell: (turn, _before, _after, group) =>
    turn.member.startsWith('acceptor') ? tellAcceptor(turn) : tellProposerOrLearner(turn, group),
  sentences: paxosSentences,
  shared: ['promises', 'reports', 'answersOld', 'ignoresOld', 'accepts', 'rejects', 'keeps', 'learned'],
  repeating: [],
  legend: [
    'Small number: the proposal. Dashed: accepted. Filled: taken as chosen.',
    '小数字：提案编号。虚线：已接受。实心：该进程认为已选定。',
  ],
  summaryOf: (events, members) => chosenWords(observePaxos(events, countAcceptors(members)).chosen),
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

/** An acceptor shows the values that it has accepted. A proposer or a learner shows the values that it knows as chosen. */
function viewOf(events: readonly ProtocolEvent[], name: string, { records, timers }: MemberState): View {
  const [role = ''] = name.split('-');
  const own = events.filter(({ process }) => process === name).map(({ what }) => what);
  // After a crash, only an acceptor with an intact disk still has its values. For any other process, ignore the events
  // before its latest crash.
  const keepsValues = role === 'acceptor' && records.length > 0;
  const log: Entry[] = [];
  let state: [step: string, detail?: string | undefined] = [role];
  for (const what of own.slice(keepsValues ? 0 : own.findLastIndex(({ kind }) => kind === 'crashed') + 1)) {
    const [, phase, number] = (what.kind === 'sent' && /^(prepare|accept) (\d+)/.exec(what.message)) || [];
    if (phase !== undefined) state = [phase, number];
    if (what.kind !== 'consensus') continue;
    const { step, slot, value } = what;
    state = [step, role === 'acceptor' ? String(what.number) : value];
    if (step !== 'promised' && step !== 'read')
      log[slot - 1] = { text: value, number: what.number, isCommitted: step !== 'accepted' };
  }
  const filled = Array.from(log, (entry) => entry ?? { text: '–', isCommitted: false });
  return { state: paxosState(...state), log: filled, timer: timers.get('retry') };
}

function tellAcceptor(turn: Turn<PaxosMessage>): PaxosFacts {
  if (turn.event.kind !== 'message') return undefined;
  const { from: other, message } = turn.event;
  const { number } = message;
  const reply = effectsOf(turn, 'send')[0]?.message;
  const hasChanged = effectsOf(turn, 'persist').length > 0;
  if (message.kind === 'accept')
    return { kind: hasChanged ? 'accepts' : reply ? 'rejects' : 'keeps', number, value: message.value };
  if (reply?.kind !== 'promise' || !hasChanged)
    return { kind: reply ? 'answersOld' : 'ignoresOld', other, number };
  const value = reply.accepted.map((one) => one.value).join(', ');
  return { kind: value === '' ? 'promises' : 'reports', other, number, value };
}

function tellProposerOrLearner(turn: Turn<PaxosMessage>, group: Group<PaxosMessage>): PaxosFacts {
  const { event, member, atMs } = turn;
  const [note] = effectsOf(turn, 'consensus');
  if (note !== undefined) return { kind: note.step as 'chosen', value: note.value, number: note.number };
  const sent = effectsOf(turn, 'send').map(({ message }) => message);
  const cause = event.kind === 'message' ? event.message : event;
  if (sent[0] === undefined)
    return cause.kind === 'rejected' && turn.effects.length > 0
      ? { kind: 'backsOff', number: cause.number }
      : undefined;
  const { number } = sent[0];
  if (sent[0].kind === 'prepare') {
    if (cause.kind !== 'request') return { kind: cause.kind === 'timer' ? 'retries' : 'outbids', number };
    return { kind: cause.value === noOperation ? 'reads' : 'prepares', value: cause.value, number };
  }
  const proposed = [
    ...new Map(sent.flatMap((one) => ('slot' in one ? [[one.slot, one.value]] : []))).values(),
  ];
  const value = proposed.join(', ');
  if (cause.kind !== 'promise') return { kind: 'skipsPrepare', value, number };
  const promises = group.messages.flatMap(({ to, message, arrivesAtMs, lostAtMs }) =>
    to === member &&
    arrivesAtMs <= atMs &&
    lostAtMs === undefined &&
    message.kind === 'promise' &&
    message.number === number
      ? [message]
      : [],
  );
  if (promises.length <= countAcceptors(group.states.keys()) / 2) return { kind: 'countsOld', value, number };
  const found = proposed.filter((one) =>
    promises.some(({ accepted }) => accepted.some((old) => old.value === one)),
  );
  return { kind: found.length > 0 ? 'adopts' : 'proposes', other: found.join(', '), value, number };
}
