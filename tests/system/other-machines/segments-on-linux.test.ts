import { execFileSync, execSync } from 'node:child_process';
import { expect } from '@jest/globals';
import { findShortage } from '#launcher/postgres/segment-budget.js';
import { listSegments } from '#launcher/postgres/shared-memory.js';
import { itIf } from '../../support/run/it-if.js';

// macOS has no `ipcmk`.
itIf(process.platform === 'linux')(
  'frees unused shared memory segments with the command that the refusal suggests',
  async () => {
    const ids = [1, 2].map(() =>
      Number(/\d+/.exec(execFileSync('ipcmk', ['--shmem', '1'], { encoding: 'utf8' }))),
    );
    // List only the segments that this test has created, so that the suggested command cannot remove another program's
    // segment.
    const budget = async () => ({
      limit: 3,
      others: (await listSegments()).filter(({ id }) => ids.includes(id)),
    });
    try {
      execSync(findShortage(await budget(), 3).fix);
      expect(findShortage(await budget(), 3)).toBeUndefined();
    } finally {
      for (const { id } of (await budget()).others) execFileSync('ipcrm', ['-m', String(id)]);
    }
  },
);
