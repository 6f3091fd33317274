import type { Entry, Message, Position } from '#protocols/consensus/raft/messages.js';
import type { MemberEvent } from './simulated-member.js';

type Command = string | number;

/** One line about an event; undefined if other lines already contain it. */
export function describeMemberEvent(event: MemberEvent<Command>): string | undefined {
  switch (event.type) {
    case 'sent':
      return `sends ${describeMessage(event.message)} to ${event.to}`;
    case 'lost':
      return `loses ${describeMessage(event.message)} to ${event.to}`;
    case 'received':
      return `receives ${describeMessage(event.message)} from ${event.from}`;
    case 'persisting':
      return event.write.type === 'snapshot'
        ? `writes a snapshot up to ${describePosition(event.write.end)}`
        : `writes term ${event.write.term}, vote ${event.write.vote ?? 'none'}, and from ${event.write.from} on [${event.write.entries.map(describeEntry).join(', ')}]`;
    case 'persisted':
      return 'has written this';
    case 'became-leader':
      return `becomes leader of term ${event.term}`;
    case 'became-follower':
      return `follows ${event.leader ?? 'nobody'} in term ${event.term}`;
    case 'proposed':
      return `accepts a proposal as entry ${event.index} of term ${event.term}`;
    case 'rejected':
      return `rejects: ${event.reason}`;
    case 'applied':
      return `applies entry ${event.index}: ${describeEntry(event.entry)}`;
    case 'installed':
      return `installs a snapshot up to ${describePosition(event.snapshot)}`;
    case 'read-ready':
      return `may answer read ${event.id} from entry ${event.index} on`;
    case 'read-rejected':
      return `rejects read ${event.id}`;
    default:
      return event.type === 'started' ? 'starts' : `is ${event.type}`;
  }
}

export function describeMessage(message: Message<Command>): string {
  const term = `of term ${message.term}`;
  switch (message.type) {
    case 'vote-request':
      return `${message.isPreVote ? 'a pre-vote request' : 'a vote request'} ${term}, with a log up to ${describePosition(message.last)}`;
    case 'vote':
      return `${message.isGranted ? 'a' : 'no'} ${message.isPreVote ? 'pre-vote' : 'vote'} ${term}`;
    case 'append': {
      const entries =
        message.entries.length === 0 ? 'a heartbeat' : `[${message.entries.map(describeEntry).join(', ')}]`;
      return `${entries} ${term}, after ${describePosition(message.previous)}, committed ${message.committed}, round ${message.round}`;
    }
    case 'appended':
      return message.isMatch
        ? `a match up to ${message.index} ${term}, round ${message.round}`
        : `a mismatch at ${message.previousIndex} ${term}, may match up to ${message.index}, round ${message.round}`;
    case 'install-snapshot':
      return `a snapshot up to ${describePosition(message.snapshot)} ${term}`;
    case 'timeout-now':
      return `a request for an election ${term}`;
    case 'read-request':
      return `read ${message.id} ${term}`;
    case 'read-response':
      return `entry ${message.index} for read ${message.id} ${term}`;
  }
}

export function describePosition({ index, term }: Position): string {
  return `${index} (term ${term})`;
}

export function describeEntry({ term, command, members }: Entry<Command>): string {
  if (members !== undefined)
    return `members ${members.map(({ id, isLearner }) => (isLearner ? `${id} as learner` : id)).join(' ')} (${term})`;
  return command === undefined ? `nothing (${term})` : `${command} (${term})`;
}
