import { fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { afterEach, describe, expect, jest } from '@jest/globals';

import { LauncherClient } from '#client/launcher-client.js';
import { waitFor } from '#client/wait-for.js';
import { findLeftOvers } from '#launcher/shop/left-overs.js';
import { CgroupQuota } from '#launcher/faults/cpu-quota/cgroup-quota.js';
import { maxStopMs } from '#launcher/faults/cpu-quota/cpu-credit.js';
import { signal } from '#launcher/system/process-table.js';
import { repositoryRoot } from '#launcher/repository.js';
import { openStateFolder } from '#launcher/state/state-folder.js';
import { itIf } from '../../support/run/it-if.js';
import { newTempFolder } from '../../support/run/temp-folder.js';

jest.setTimeout(60_000);
const onLinux = process.platform === 'linux';
const probe = CgroupQuota.open(`probe-${process.pid}`);
probe?.close();

let folder: string;
let launcher: ChildProcess;

async function start(method: string) {
  folder = newTempFolder();
  launcher = fork(join(repositoryRoot, 'tests/system/processes/machines-launcher.mjs'), [folder, method]);
  const [{ port, cgroup }] = await once(launcher, 'message');
  return { client: new LauncherClient(port, 'token'), cgroup };
}

const processes = () => findLeftOvers(openStateFolder(folder));
const read = (pid: number, file: string) => readFileSync(`/proc/${pid}/${file}`, 'utf8');
const stopped = () => processes().filter(({ pid }) => /^State:\s*T/m.test(read(pid, 'status'))).length;
const inGroup = () => processes().filter(({ pid }) => /tristate-.*\/nginx/.test(read(pid, 'cgroup'))).length;
const until = async (check: () => boolean | Promise<boolean>) =>
  expect(await waitFor(check, { timeoutMs: 30_000, intervalMs: 10 })).toBe(true);

afterEach(() => {
  launcher.kill('SIGKILL');
  for (const one of processes()) signal(one, 'SIGKILL');
});

describe.each([
  { method: 'cgroup', applies: probe !== undefined, limited: inGroup },
  { method: 'signals', applies: onLinux, limited: stopped },
])('a machine limited by $method', ({ method, applies, limited }) => {
  itIf(applies)(
    'holds a process and its child to the quota, also after a restart, until the launcher is killed',
    async () => {
      const { client, cgroup } = await start(method);
      await client.begin('nginx', { verb: 'kill' });
      await until(() => limited() === 2);
      await until(async () => {
        const usedCores = (await client.machineLoads())?.loads[0]?.usedCores ?? 0;
        return usedCores >= 0.03 && usedCores <= 0.07;
      });
      await client.suspendQuotas(50_000);
      expect(stopped()).toBe(0);
      await client.suspendQuotas(0);
      await client.begin('nginx', { verb: 'pause', forMs: 50_000 });
      await until(() => stopped() === 2);

      launcher.kill('SIGKILL');
      await until(() => stopped() + inGroup() === 0 && (cgroup === undefined || !existsSync(cgroup)));
      expect(processes()).toHaveLength(2);
    },
  );
});

itIf(onLinux)('the stand-in ends no pause', async () => {
  const { client } = await start('signals');
  await until(() => stopped() === 2);
  const { id } = await client.begin('nginx', { verb: 'pause', forMs: 50_000 });
  // Each stop of the stand-in has ended after this time.
  await delay(2 * maxStopMs);
  await client.suspendQuotas(50_000);
  await until(() => stopped() === 2);
  await client.end(id);
  expect(stopped()).toBe(0);
});
