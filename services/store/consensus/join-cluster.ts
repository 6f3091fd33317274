import { createHash } from 'node:crypto';
import { setTimeout as wait } from 'node:timers/promises';
import type { IntroductionReply } from '#generated/tristate/consensus/v1/consensus.js';
import type { Member, MemberId } from '#protocols/consensus/raft/messages.js';
import type { Logger } from '#service-kit/logging/logger.js';
import { decodeMembers } from './codec.js';
import { introduce } from './peer-clients.js';
import type { PeerSecret } from './peer-secret.js';
import type { Snapshot } from './snapshot-files.js';

/** A member in the configuration of its cluster. */
export interface ConfiguredMember {
  readonly name: string;
  /** HOST:PORT for the other members. */
  readonly address: string;
}

export interface Newcomer {
  readonly id: MemberId;
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  readonly configured: readonly ConfiguredMember[];
}

export interface Joined {
  /** Id under which the cluster knows the member. */
  readonly id: MemberId;
  readonly first: Snapshot;
}

/** The configuration and the cluster contradict each other, so waiting does not help. */
export class JoinRejected extends Error {}

const retryAfterMs = 200;
const tellEveryMs = 5_000;

/**
 * Finds the cluster of a member without data. A new cluster starts only when all configured members are there and have
 * no data either: otherwise two members that lost their disks would forget what the third still knows.
 */
export async function joinCluster(
  newcomer: Newcomer,
  secret: PeerSecret,
  logger: Logger,
  isClosed: () => boolean,
): Promise<Joined> {
  const others = newcomer.configured.filter(({ name }) => name !== newcomer.name);
  let toldMs = performance.now();
  for (;;) {
    const replies = await Promise.all(others.map((other) => askMember(newcomer, other, secret)));
    const joined = joinedBy(newcomer, replies) ?? newCluster(newcomer, replies);
    if (joined !== undefined) return joined;
    if (isClosed()) throw new JoinRejected('The member was closed before it found its cluster');
    if (performance.now() - toldMs > tellEveryMs) {
      toldMs = performance.now();
      const silent = others.filter((_, index) => replies[index] === undefined).map(({ address }) => address);
      const reasons = replies.flatMap((reply) => reply?.rejection ?? []).filter((reason) => reason !== '');
      logger.info({ silent, reasons }, 'waiting for the other members');
    }
    await wait(retryAfterMs);
  }
}

const noReply = { memberId: '', clusterId: '', firstMembers: undefined, callerId: '' };

async function askMember(
  newcomer: Newcomer,
  other: ConfiguredMember,
  secret: PeerSecret,
): Promise<IntroductionReply | undefined> {
  const { id: memberId, name, peerUrls, clientUrls, configured } = newcomer;
  const names = configured.map((member) => member.name).sort();
  const introduction = { name, memberId, peerUrls: [...peerUrls], clientUrls: [...clientUrls], names };
  // Either member may have the wrong secret, so this one waits for a correction.
  const reply = await introduce(other.address, introduction, secret).catch(
    ({ message }: Error): IntroductionReply => ({ ...noReply, name: other.name, rejection: message }),
  );
  if (reply !== undefined && reply.name !== other.name)
    throw new JoinRejected(
      `The member at ${other.address} has the name ${reply.name}, and not ${other.name}`,
    );
  return reply;
}

function joinedBy(
  newcomer: Newcomer,
  replies: readonly (IntroductionReply | undefined)[],
): Joined | undefined {
  const reply = replies.find((one) => one !== undefined && one.clusterId !== '' && one.callerId !== '');
  if (reply === undefined) return undefined;
  const members = decodeMembers(reply.firstMembers);
  const id = reply.callerId === '' ? newcomer.id : reply.callerId;
  return { id, first: firstSnapshot(reply.clusterId, members) };
}

function newCluster(
  newcomer: Newcomer,
  replies: readonly (IntroductionReply | undefined)[],
): Joined | undefined {
  const isComplete = replies.every(
    (reply) => reply !== undefined && reply.clusterId === '' && reply.rejection === '',
  );
  if (!isComplete) return undefined;
  const { id, name, peerUrls, clientUrls } = newcomer;
  const others = replies.flatMap((reply) => decodeMembers(reply?.firstMembers));
  const self: Member = { id, isLearner: false, details: { name, peerUrls, clientUrls } };
  // All members compute the same list.
  const members = [self, ...others].sort((one, other) => (one.id < other.id ? -1 : 1));
  const clusterId = createHash('sha256')
    .update(members.map((member) => member.id).join(' '))
    .digest('hex')
    .slice(0, 16);
  return { id, first: firstSnapshot(clusterId, members) };
}

function firstSnapshot(clusterId: string, members: readonly Member[]): Snapshot {
  return { end: { index: 0, term: 0, members }, clusterId, state: new Uint8Array() };
}
