// A real shell runs the command of `kubectl exec`, in a folder that stands for the container.
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { refuseEmptiedCluster } from './emptied-cluster.js';
import { HelmRelease } from './helm-release.js';

/** Takes the files of each server. Returns the message of the refusal, if there is one. */
function check(...filesOfServers) {
  const pods = filesOfServers.map((files) => {
    const name = mkdtempSync(join(tmpdir(), 'server-'));
    mkdirSync(join(name, 'data'));
    for (const file of files) writeFileSync(join(name, file), '18');
    return { name, component: 'postgres', state: 'starting' };
  });
  const shell = {
    tryRead: async ([, , pod, ...words]) => {
      const script = `${words.at(-1).replace('/run/tristate/postgres', pod)} && echo yes; true`;
      return (
        execFileSync('sh', ['-c', script], { env: { PGDATA: join(pod, 'data') } }).toString() || undefined
      );
    },
  };
  return refuseEmptiedCluster(shell, new HelmRelease(shell, 'kind'), pods).catch(({ message }) => message);
}

it('ends the wait only if all servers of a cluster that had data are empty', async () => {
  expect(await check(['had-data'], ['had-data'])).toMatch(
    /lost the shop's data.*restore FILE.*--delete-data/,
  );
  expect(await check(['had-data'], ['had-data', 'data/PG_VERSION'])).toBeUndefined();
  expect(await check([], [])).toBeUndefined();
});
