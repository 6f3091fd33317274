import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { waitUntil } from '../../../e2e/wait-until.js';
import { ClusterForTest, type MemberProcess } from '../cluster-for-test.js';
import { LoopDisk } from '../loop-disk.js';

const deadlineMs = 120_000;
const recoveryMs = 30_000;
const megabytes = 48;

/** Each member has a disk of its own, which only root can create. */
describe('a cluster on failing disks', () => {
  let disks: LoopDisk[] = [];
  let cluster: ClusterForTest;

  beforeEach(async () => {
    const folder = mkdtempSync(path.join(tmpdir(), 'tristate-disks-'));
    disks = ['n0', 'n1', 'n2'].map((name) => LoopDisk.create(path.join(folder, name), megabytes));
    cluster = await ClusterForTest.start(folder);
  }, deadlineMs);

  afterEach(async () => {
    await cluster.stop();
    for (const disk of disks) disk.remove();
    rmSync(cluster.folder, { recursive: true, force: true });
  }, deadlineMs);

  const diskOf = (member: MemberProcess): LoopDisk => {
    const disk = disks[cluster.members.indexOf(member)];
    if (disk === undefined) throw new Error(`${member.name} has no disk`);
    return disk;
  };

  /** Adds values until the test ends the load, and returns those that were acknowledged. */
  function load(member: MemberProcess): { end: () => Promise<string[]> } {
    const acknowledged: string[] = [];
    let isOver = false;
    const customer = async (name: number): Promise<void> => {
      for (let count = 0; !isOver; count++) {
        const value = `${name}-${count}`;
        if ((await member.add(value)) === 'applied') acknowledged.push(value);
      }
    };
    const customers = Promise.all([1, 2, 3, 4].map(customer));
    return {
      end: async () => {
        isOver = true;
        await customers;
        return acknowledged;
      },
    };
  }

  it(
    'loses no acknowledged value in a power failure of all members',
    async () => {
      const leader = await cluster.leader();
      const running = load(leader);
      await waitUntil('some values', recoveryMs, async () =>
        ((await leader.read())?.length ?? 0) > 300 ? true : undefined,
      );
      const controls = disks.map(({ folder }) => path.join(folder, 'never-synced'));
      for (const member of cluster.members) member.signal('SIGSTOP');
      // A signal does not interrupt a running sync, which could write the entries of the control files too.
      await cluster.stop();
      for (const control of controls) writeFileSync(control, 'lost');
      const copies = disks.map((disk) => disk.copyWithoutCache());
      const acknowledged = await running.end();
      disks.forEach((disk, index) => disk.replaceBy(copies[index] ?? ''));
      // The fault is real: data without a sync is gone.
      expect(controls.some((control) => existsSync(control))).toBe(false);
      for (const member of cluster.members) member.start();
      await cluster.leader();
      expect(acknowledged.length).toBeGreaterThan(300);
      for (const member of cluster.members)
        expect(await member.read(recoveryMs)).toEqual(expect.arrayContaining(acknowledged));
    },
    deadlineMs,
  );

  it(
    'continues when the disk of its leader hangs',
    async () => {
      const leader = await cluster.leader();
      const other = cluster.members.find((member) => member !== leader) ?? leader;
      expect(await other.add('before')).toBe('applied');
      diskOf(leader).freeze();
      try {
        // The leader notices it at its next write. The outcome of this one is open.
        await other.add('during');
        await waitUntil('a write', recoveryMs, async () =>
          (await other.add('after', 1_000)) === 'applied' ? true : undefined,
        );
        // Waits for a leader other than the member whose disk hangs, and throws if none is elected. disk-queue.test.ts
        // checks in simulated time how quickly that happens.
        await cluster.leader(leader);
      } finally {
        diskOf(leader).unfreeze();
      }
      expect(await leader.read(recoveryMs)).toEqual(expect.arrayContaining(['before', 'after']));
    },
    deadlineMs,
  );

  it(
    'continues when one disk is full, and still answers reads when all are',
    async () => {
      const fill = (member: MemberProcess): void => {
        const filler = path.join(member.settings.folder, 'filler');
        // Ends with an error as soon as the disk is full.
        expect(() =>
          execFileSync('dd', ['if=/dev/zero', `of=${filler}`, 'bs=64k'], { stdio: 'ignore' }),
        ).toThrow();
      };
      const leader = await cluster.leader();
      const others = cluster.members.filter((member) => member !== leader);
      const value = 'x'.repeat(100_000);
      expect(await leader.add('first')).toBe('applied');
      fill(leader);
      for (let count = 0; count < 20; count++)
        await waitUntil('a write', recoveryMs, async () =>
          (await others[0]?.add(value)) === 'applied' ? true : undefined,
        );
      for (const member of others) fill(member);
      await waitUntil('a rejection', recoveryMs, async () =>
        (await others[0]?.add(value)) === 'rejected' ? true : undefined,
      );
      expect(await others[0]?.read(recoveryMs)).toContain('first');
      for (const member of cluster.members) rmSync(path.join(member.settings.folder, 'filler'));
      await waitUntil('a write', recoveryMs, async () =>
        (await leader.add('last')) === 'applied' ? true : undefined,
      );
    },
    deadlineMs,
  );
});
