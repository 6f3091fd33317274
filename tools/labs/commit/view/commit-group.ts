import { commitTexts, protocolNames } from '../scenario-texts.js';
import type { LogRecord } from '#protocols/commit/messages.js';
import type { Member } from '#protocols/consensus/member.js';
import { waitsOf } from '#protocols/trace/measure.js';
import { Customer } from '#simulator/commit/customer.js';
import type { CommitMessage } from '#simulator/commit/messages.js';
import {
  commitScenarios,
  commitUntilMs,
  newCommitGroup,
  newCommitMember,
  simulatedProtocols,
  type CommitScenario,
} from '#simulator/commit/scenarios.js';
import type { MemberState, Turn } from '#simulator/group/group.js';
import { columnsOf } from '../../shared/view/columns.js';
import { commitLabel, commitSentences, commitStates } from './sentences.js';
import { effectsOf, type Facts, type Simulation, type View } from '../../shared/view/simulation.js';

type CommitFacts = (Facts & { readonly kind: keyof typeof commitSentences }) | undefined;

/** Simulates the processes that commit one order. Each act (a selectable variant of a scenario) uses another protocol. */
export const commitGroup: Simulation<CommitMessage> = {
  scenarios: commitScenarios,
  frameMs: 10,
  columnsOf,
  textOf: (scenario, language) => commitTexts[language][scenario as CommitScenario],
  actsOf: () => simulatedProtocols.map((name) => protocolNames[name]),
  setUp({ act, scenario, actions }) {
    const protocol = simulatedProtocols[act] ?? '2pc';
    const group = newCommitGroup(protocol, scenario as CommitScenario, actions);
    return {
      group,
      untilMs: commitUntilMs,
      newMember: (name) => newCommitMember(protocol, name),
      viewOf(name, member, state) {
        const view = viewOf(name, member, state);
        const wait = waitsOf(group.events).find(({ service, until }) => service === name && !until);
        if (wait === undefined) return view;
        return {
          ...view,
          mark: protocol === 'tcc' ? 'reserved' : 'locked',
          heldFromMs: wait.from.atUs / 1_000,
        };
      },
    };
  },
  labelOf: commitLabel,
  tell(turn, before) {
    if (turn.member === 'coordinator') return tellCoordinator(turn);
    return turn.member === 'customer' ? tellCustomer(turn, before) : tellService(turn);
  },
  sentences: commitSentences,
  shared: [
    'tried',
    'pre-committed',
    'committed',
    'confirmed',
    'aborted',
    'cancelled',
    'commitsAlone',
    'abortsAlone',
    'repeats',
  ],
  repeating: ['retries', 'unknown', 'repeats'],
  legend: [
    'Filled: locks. Outlined: reservation. Hatched: down. Dashed: outcome unknown.',
    '实心：锁。空心：预留。斜线：停机。虚线：结果未知。',
  ],
};

function viewOf(name: string, member: Member<CommitMessage>, { records, timers }: MemberState): View {
  if (member instanceof Customer) {
    const { state } = member;
    if (state === 'committed') return { state: commitStates.bought, log: [], outcome: 'success' };
    if (state === 'aborted') return { state: commitStates.rejected, log: [], outcome: 'failure' };
    return {
      state: commitStates[state],
      log: [],
      mark: state,
      ...(state === 'unknown' && { outcome: 'timeout' }),
    };
  }
  // The participants of 3PC store their state as `at`, and the participants of the other protocols as `state`.
  const last: Partial<LogRecord & { at: string; state: string }> | undefined = records.at(-1);
  const step = name === 'coordinator' ? (last?.kind ?? 'ready') : (last?.at ?? last?.state ?? 'untouched');
  const state = commitStates[(step === 'waiting' ? 'prepared' : step) as keyof typeof commitStates];
  return { state, log: [], timer: timers.get('silence') };
}

function tellCoordinator(turn: Turn<CommitMessage>): CommitFacts {
  const { event } = turn;
  const sent = effectsOf(turn, 'send');
  const logged = effectsOf(turn, 'logged').map(({ record }) => record);
  const message = sent[0]?.message;
  if (message?.kind === 'outcome' && logged.includes('end'))
    return { kind: logged.includes('diverged') ? 'diverges' : 'ends', value: message.outcome.outcome };
  if (message?.kind !== 'request') return undefined;
  const request = { other: sent.map(({ to }) => to).join(', '), value: message.phase };
  if (event.kind === 'started')
    return { kind: logged.includes('abort') ? 'recoversToAbort' : 'recovers', ...request };
  if (logged.includes('begin')) return { kind: 'begins', ...request };
  // The simulated services never vote no, so only a missing vote causes an abort.
  if (logged.includes('abort')) return { kind: 'missesVote', ...request };
  if (logged.length > 0) return { kind: 'decides', ...request };
  return { kind: event.kind === 'timer' ? 'retries' : 'continues', ...request };
}

function tellService(turn: Turn<CommitMessage>): CommitFacts {
  const [alone] = effectsOf(turn, 'decided-alone');
  if (alone !== undefined) return { kind: alone.decision === 'committed' ? 'commitsAlone' : 'abortsAlone' };
  const [did] = effectsOf(turn, 'did');
  if (did !== undefined) return { kind: did.state as 'prepared' };
  const reply = effectsOf(turn, 'send')[0]?.message;
  return reply && { kind: reply.kind === 'refused' ? 'refuses' : 'repeats' };
}

function tellCustomer({ event }: Turn<CommitMessage>, { mark }: View): CommitFacts {
  if (event.kind === 'timer') return { kind: 'unknown' };
  // Narrate only the first outcome that reaches the customer. `mark` is the customer's highlight before this event. It
  // is set while the outcome is pending or unknown, and the first outcome clears it.
  if (event.kind !== 'message' || event.message.kind !== 'outcome' || mark === undefined) return undefined;
  return { kind: event.message.outcome.outcome === 'committed' ? 'bought' : 'rejected' };
}
