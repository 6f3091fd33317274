import type { Introduction, IntroductionReply } from '#generated/tristate/consensus/v1/consensus.js';
import type { Member, MemberChange } from '#protocols/consensus/raft/messages.js';
import { detailsOf, encodeMembers } from './codec.js';
import type { Newcomer } from './join-cluster.js';
import type { RaftMember } from './raft-member.js';

type Change = (change: MemberChange) => Promise<'done' | 'not done'>;

/** Responds to a member without data, before this member has a cluster itself. */
export function answerBeforeStart(self: Newcomer, introduction: Introduction): IntroductionReply {
  const { id, name, peerUrls, clientUrls, configured } = self;
  const names = configured.map((member) => member.name).sort();
  const isSame = names.join() === introduction.names.join();
  const record: Member = { id, isLearner: false, details: { name, peerUrls, clientUrls } };
  return {
    name,
    memberId: id,
    clusterId: '',
    firstMembers: encodeMembers([record]),
    callerId: '',
    rejection: isSame ? '' : `${name} is configured with the members ${names.join(', ')}`,
  };
}

/**
 * Responds to a member without data as part of a cluster. A member that has lost its disk returns as a learner under a
 * new id, since it may have forgotten votes and entries that it once acknowledged.
 */
export async function answerNewcomer(
  raftMember: RaftMember,
  ownName: string,
  introduction: Introduction,
  aliveMs: number,
  change: Change,
): Promise<IntroductionReply> {
  const { raft, clusterId, id: memberId } = raftMember;
  const reply = (callerId: string, rejection = ''): IntroductionReply => ({
    name: ownName,
    memberId,
    clusterId,
    // The caller needs the addresses before it has the log.
    firstMembers: encodeMembers(raft.members),
    callerId,
    rejection,
  });
  const known = raft.members.find(({ id }) => id === introduction.memberId);
  // It has its id from the start of this cluster, and has never taken part.
  if (known !== undefined) return reply(known.id);
  if (raft.role !== 'leader') return reply('', 'only the leader accepts new members');
  const { name, peerUrls, clientUrls } = introduction;
  const details = { name, peerUrls, clientUrls };
  const added = raft.members.find(
    (member) =>
      detailsOf(member).name === '' && detailsOf(member).peerUrls.some((url) => peerUrls.includes(url)),
  );
  if (added !== undefined) {
    const outcome = await change({ type: 'describe', id: added.id, details });
    return outcome === 'done' ? reply(added.id) : reply('', 'the members are changing');
  }
  const former = raft.members.find((member) => detailsOf(member).name === name);
  if (former === undefined) return reply('', `${name} is no member of this cluster; add it first`);
  const silentMs = performance.now() - (raftMember.heardAtMs.get(former.id) ?? 0);
  if (former.id === memberId || silentMs < aliveMs)
    return reply('', `another member with the name ${name} is running`);
  // The old id leaves first: the new one must not count in a quorum beside it.
  if ((await change({ type: 'remove', id: former.id })) !== 'done')
    return reply('', 'the members are changing');
  const member: Member = {
    id: introduction.memberId,
    isLearner: true,
    details: { ...details, isReplacement: true },
  };
  const outcome = await change({ type: 'add', member });
  return outcome === 'done' ? reply(member.id) : reply('', 'the members are changing');
}
