import type { Member } from '#protocols/consensus/member.js';
import { Acceptor } from '#protocols/consensus/paxos/acceptor.js';
import { Learner } from '#protocols/consensus/paxos/learner.js';
import type { PaxosMessage } from '#protocols/consensus/paxos/messages.js';
import { Proposer, type ProposerOptions } from '#protocols/consensus/paxos/proposer.js';
import {
  FirstOnlyAcceptor,
  HastyReader,
  LatePromiseProposer,
  OnePhaseProposer,
  SameValueAcceptor,
  TalkativeAcceptor,
} from './weaker-rules.js';

const acceptorRules = {
  paxos: Acceptor,
  'first-only': FirstOnlyAcceptor,
  'same-value': SameValueAcceptor,
  talkative: TalkativeAcceptor,
};
const proposerRules = {
  paxos: Proposer,
  'one-phase': OnePhaseProposer,
  'late-promises': LatePromiseProposer,
  'hasty-reads': HastyReader,
};

/** Plain values, which a process of its own can receive. */
export interface PaxosPlan extends Pick<ProposerOptions, 'retryMs' | 'waitMs'> {
  readonly proposers: number;
  readonly acceptors: number;
  readonly learners: number;
  /** Learners that receive accepted proposals. They inform all others. */
  readonly distinguished: number;
  /** 0: no limit. */
  readonly maxSlots: number;
  readonly acceptorRule: keyof typeof acceptorRules;
  readonly proposerRule: keyof typeof proposerRules;
}

/** The names of all members of a role: `acceptor-1`, `acceptor-2` … */
export function namesOf(role: 'proposer' | 'acceptor' | 'learner', count: number): string[] {
  return Array.from({ length: count }, (_, index) => `${role}-${index + 1}`);
}

export function membersOf({ proposers, acceptors, learners }: PaxosPlan): string[] {
  return [
    ...namesOf('proposer', proposers),
    ...namesOf('acceptor', acceptors),
    ...namesOf('learner', learners),
  ];
}

export function newPaxosMember(name: string, plan: PaxosPlan): Member<PaxosMessage> {
  const acceptors = namesOf('acceptor', plan.acceptors);
  const learners = namesOf('learner', plan.learners);
  const [role, place] = name.split('-');
  if (role === 'acceptor') return new acceptorRules[plan.acceptorRule](learners.slice(0, plan.distinguished));
  if (role === 'learner')
    return new Learner(
      acceptors,
      Number(place) <= plan.distinguished ? learners.slice(plan.distinguished) : [],
    );
  const { proposers, retryMs, waitMs } = plan;
  const maxSlots = plan.maxSlots === 0 ? Infinity : plan.maxSlots;
  const options = { place: Number(place), proposers, acceptors, maxSlots, retryMs, waitMs };
  return new proposerRules[plan.proposerRule](options);
}

/** The name of a message in a diagram. */
export function nameOfMessage(message: PaxosMessage): string {
  const { kind, number } = message;
  switch (kind) {
    case 'prepare':
      return `prepare ${number}`;
    case 'promise': {
      const values = message.accepted.map(({ value }) => value).join(' ');
      return `promise ${number}${values === '' ? '' : `, has ${values}`}`;
    }
    case 'rejected':
      return `rejects ${number}`;
    default:
      return `${kind} ${number} ${message.value}`;
  }
}
