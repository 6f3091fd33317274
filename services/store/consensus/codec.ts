import type * as wire from '#generated/tristate/consensus/v1/consensus.js';
import type {
  Entry,
  InstallSnapshot,
  Member,
  MemberChange,
  MemberDetails,
  Message,
  SnapshotEnd,
} from '#protocols/consensus/raft/messages.js';

/** Commands are opaque bytes. A snapshot travels on a stream of its own, with its state. */
export type StreamedMessage = Exclude<Message<Uint8Array>, InstallSnapshot>;

type Content = NonNullable<wire.PeerMessage['content']>;

export function encodeMessage(message: StreamedMessage): Content {
  switch (message.type) {
    case 'vote-request':
      return { $case: 'voteRequest', voteRequest: message };
    case 'vote':
      return { $case: 'vote', vote: message };
    case 'append':
      return { $case: 'append', append: { ...message, entries: message.entries.map(encodeEntry) } };
    case 'appended':
      return { $case: 'appended', appended: message };
    case 'timeout-now':
      return { $case: 'timeoutNow', timeoutNow: message };
    case 'read-request':
      return { $case: 'readRequest', readRequest: message };
    case 'read-response':
      return { $case: 'readResponse', readResponse: message };
  }
}

/** Undefined for the messages of the runtime, and for those of a newer version. */
export function decodeMessage(content: Content): StreamedMessage | undefined {
  switch (content.$case) {
    case 'voteRequest': {
      const { voteRequest } = content;
      return { type: 'vote-request', ...voteRequest, last: voteRequest.last ?? beginning };
    }
    case 'vote':
      return { type: 'vote', ...content.vote };
    case 'append': {
      const { previous = beginning, entries, ...others } = content.append;
      return { type: 'append', ...others, previous, entries: entries.map(decodeEntry) };
    }
    case 'appended':
      return { type: 'appended', ...content.appended };
    case 'timeoutNow':
      return { type: 'timeout-now', ...content.timeoutNow };
    case 'readRequest':
      return { type: 'read-request', ...content.readRequest };
    case 'readResponse':
      return { type: 'read-response', ...content.readResponse };
    default:
      return undefined;
  }
}

const beginning = { index: 0, term: 0 };

export function encodeEntry({ term, command, members }: Entry<Uint8Array>): wire.Entry {
  const bytes = command === undefined ? undefined : asBuffer(command);
  return { term, command: bytes, members: members === undefined ? undefined : encodeMembers(members) };
}

/** The same bytes, as the generated code expects them. */
export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

export function decodeEntry({ term, command, members }: wire.Entry): Entry<Uint8Array> {
  return { term, command, members: members === undefined ? undefined : decodeMembers(members) };
}

export function encodeMembers(members: readonly Member[]): wire.Members {
  return { members: members.map(encodeMember) };
}

export function decodeMembers(members: wire.Members | undefined): readonly Member[] {
  return members?.members.map(decodeMember) ?? [];
}

const withoutDetails: MemberDetails = { name: '', peerUrls: [], clientUrls: [] };

export function detailsOf(member: Member): MemberDetails {
  return member.details ?? withoutDetails;
}

function encodeMember(member: Member): wire.Member {
  const { name, peerUrls, clientUrls, isReplacement = false } = detailsOf(member);
  const { id, isLearner } = member;
  return { id, isLearner, name, peerUrls: [...peerUrls], clientUrls: [...clientUrls], isReplacement };
}

function decodeMember({ id, isLearner, ...details }: wire.Member): Member {
  return { id, isLearner, details };
}

export function encodeChange(change: MemberChange): wire.MemberChange {
  switch (change.type) {
    case 'add':
      return { change: { $case: 'add', add: encodeMember(change.member) } };
    case 'promote':
      return { change: { $case: 'promote', promote: change.id } };
    case 'remove':
      return { change: { $case: 'remove', remove: change.id } };
    case 'describe': {
      const { id, details } = change;
      return { change: { $case: 'describe', describe: encodeMember({ id, isLearner: false, details }) } };
    }
  }
}

export function decodeChange({ change }: wire.MemberChange): MemberChange | undefined {
  switch (change?.$case) {
    case 'add':
      return { type: 'add', member: decodeMember(change.add) };
    case 'promote':
      return { type: 'promote', id: change.promote };
    case 'remove':
      return { type: 'remove', id: change.remove };
    case 'describe': {
      const member = decodeMember(change.describe);
      return { type: 'describe', id: member.id, details: detailsOf(member) };
    }
    default:
      return undefined;
  }
}

export function encodeSnapshotEnd(
  { index, term, members }: SnapshotEnd,
  clusterId: string,
): wire.SnapshotHeader {
  return { last: { index, term }, members: encodeMembers(members), clusterId };
}

export function decodeSnapshotEnd({ last = beginning, members }: wire.SnapshotHeader): SnapshotEnd {
  return { ...last, members: decodeMembers(members) };
}
