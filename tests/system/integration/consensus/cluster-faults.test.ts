import { rmSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { waitUntil } from '../../e2e/wait-until.js';
import { ClusterForTest, type MemberProcess } from './cluster-for-test.js';

const deadlineMs = 60_000;
const recoveryMs = 20_000;

/** Real processes, disks and connections. The simulation covers rare orders of events. */
describe('a cluster of three processes', () => {
  let cluster: ClusterForTest;

  beforeEach(async () => {
    cluster = await ClusterForTest.start();
  }, deadlineMs);

  afterEach(() => cluster.close(), deadlineMs);

  async function addAll(member: MemberProcess, values: readonly string[]): Promise<string[]> {
    const outcomes = await Promise.all(values.map((value) => member.add(value)));
    return values.filter((_, index) => outcomes[index] === 'applied');
  }

  it(
    'loses no acknowledged value when its leader is killed, and when all members are',
    async () => {
      const leader = await cluster.leader();
      const follower = cluster.members.find((member) => member !== leader) ?? leader;
      const first = Array.from({ length: 100 }, (_, index) => `first-${index}`);
      expect(await addAll(follower, first)).toEqual(first);
      const during = addAll(
        follower,
        Array.from({ length: 300 }, (_, index) => `during-${index}`),
      );
      await leader.kill();
      await cluster.leader(leader);
      const acknowledged = [...first, ...(await during)];
      expect(await follower.add('after')).toBe('applied');
      expect(await follower.read()).toEqual(expect.arrayContaining([...acknowledged, 'after']));
      await Promise.all(cluster.members.map((member) => member.kill()));
      for (const member of cluster.members) member.start();
      await cluster.leader();
      for (const member of cluster.members)
        expect(await member.read(recoveryMs)).toEqual(expect.arrayContaining([...acknowledged, 'after']));
    },
    deadlineMs,
  );

  it(
    'answers no read from the past after a pause of its leader',
    async () => {
      const leader = await cluster.leader();
      expect(await leader.add('before')).toBe('applied');
      leader.signal('SIGSTOP');
      const successor = await cluster.leader(leader);
      expect(await successor.add('during')).toBe('applied');
      const read = leader.read(recoveryMs);
      leader.signal('SIGCONT');
      expect(await read).toEqual(['before', 'during']);
    },
    deadlineMs,
  );

  it(
    'keeps its data when all members start on other ports',
    async () => {
      expect(await (await cluster.leader()).add('before')).toBe('applied');
      await cluster.restartElsewhere();
      const leader = await cluster.leader();
      expect(await leader.add('after')).toBe('applied');
      const present = cluster.members.map(({ settings }) => `http://127.0.0.1:${settings.listen.port}`);
      await waitUntil('the present addresses in the list of members', recoveryMs, async () => {
        const urls = (await leader.status())?.members.flatMap(({ peerUrls }) => peerUrls);
        return urls?.sort().join() === present.sort().join() || undefined;
      });
      for (const member of cluster.members)
        expect(await member.read(recoveryMs)).toEqual(['before', 'after']);
    },
    deadlineMs,
  );

  it(
    'takes a member that has lost its disk back as a learner, and then as a voter',
    async () => {
      const leader = await cluster.leader();
      expect(await leader.add('value')).toBe('applied');
      const lost = cluster.members.find((member) => member !== leader) ?? leader;
      const oldId = (await lost.status())?.memberId;
      await lost.kill();
      rmSync(lost.settings.folder, { recursive: true });
      lost.start();
      const find = async (isLearner: boolean): Promise<string | undefined> => {
        const members = (await leader.status())?.members ?? [];
        return members.find(
          (one) => one.name === lost.name && one.isLearner === isLearner && one.id !== oldId,
        )?.id;
      };
      const newId = await waitUntil('a learner', recoveryMs, () => find(true));
      expect(await waitUntil('a promotion', recoveryMs, () => find(false))).toBe(newId);
      expect(await lost.read(recoveryMs)).toEqual(['value']);
    },
    deadlineMs,
  );
});
