import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import { findFaketime } from '#bootstrap/install/find-faketime.mjs';
import { newProgress } from '#bootstrap/shared/progress.mjs';
import { prepareFaketime, tryOnNode } from '#launcher/faults/clocks/faketime.js';
import { itIf } from '../../../support/run/it-if.js';
import { newTempFolder } from '../../../support/run/temp-folder.js';

const onLinux = process.platform === 'linux';
const folder = newTempFolder();

itIf(onLinux)('gives Node the library for threads, and PostgreSQL the library without a lock', async () => {
  const { service, postgres } = await prepareFaketime(newProgress());
  expect(service.LD_PRELOAD).toMatch(/libfaketimeMT\.so\.1$/);
  expect(postgres.LD_PRELOAD).toMatch(/libfaketime\.so\.1$/);
});

itIf(onLinux)('lets Node poll if the library applies its monotonic fix in any case, as on ARM', async () => {
  const forcesFix = join(folder, 'forces-fix.so');
  const source = `#include <stdlib.h>
    __attribute__((constructor)) static void force(void) { setenv("FAKETIME_FORCE_MONOTONIC_FIX", "1", 1); }`;
  execFileSync('cc', ['-shared', '-fPIC', '-x', 'c', '-o', forcesFix, '-'], { input: source });
  const environment = await tryOnNode(`${findFaketime()}:${forcesFix}`);
  const program = `
    const before = process.cpuUsage();
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2000);
    const { user, system } = process.cpuUsage(before);
    console.log(String((user + system) / 1000));`;
  const env = { ...environment, FAKETIME: '-1d' };
  const cpuMs = Number(execFileSync(process.execPath, ['-e', program], { env, timeout: 60_000 }));
  // A busy wait would use up to 2,000 ms of CPU time, so a low value proves that the process really slept.
  expect(cpuMs).toBeLessThan(100);
});

itIf(onLinux)("reports the loader's reason if the library does not load", async () => {
  const broken = join(folder, 'broken.so');
  writeFileSync(broken, '');
  await expect(tryOnNode(broken)).rejects.toThrow(/has no effect[^]*cannot be preloaded[^]*architecture/);
});
