import { spawn, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import { findProcess } from '#launcher/system/process-table.js';
import { itIf } from '../../support/run/it-if.js';
import { newTempFolder } from '../../support/run/temp-folder.js';

// Scripts imitate the `ps` and `lsof` of macOS. That `ps` lists only the processes of this test.
itIf(process.platform === 'linux')(
  'an imitated macOS ends only the processes of the run (needs Linux)',
  () => {
    const bin = newTempFolder();
    const folder = join(bin, 'with blank/tristate-run-1');
    mkdirSync(folder, { recursive: true });
    const start = (options: object) => spawn('/bin/sleep', ['600'], { env: {}, ...options });
    const children = Object.entries({
      service: start({ env: { PWD: '/', TMPDIR: folder } }),
      redis: start({ argv0: '/opt/bin/redis-server', cwd: folder }),
      nginx: start({ argv0: `nginx: master process /opt/bin/nginx -p ${folder}` }),
      otherRedis: start({ argv0: 'redis-server' }),
      shell: start({ cwd: folder, env: { A: '1', PWD: folder } }),
      editor: start({ argv0: `editor file=${folder}/log` }),
    });
    try {
      const pids = children.map(([, { pid }]) => pid).join(',');
      const scripts = {
        ps: `exec /bin/ps $(echo "$@" | sed 's/-ax/-p ${pids}/; s/-E/e/')`,
        lsof: 'echo "n$(readlink /proc/$2/cwd)"',
      };
      for (const [name, body] of Object.entries(scripts))
        writeFileSync(join(bin, name), `#!/bin/sh\n${body}\n`, { mode: 0o755 });
      const onMac = "data:text/javascript,Object.defineProperty(process, 'platform', { value: 'darwin' })";
      const args = ['--import', onMac, join(import.meta.dirname, '../../support/run/remove/main.js'), folder];
      spawnSync(process.execPath, args, { env: { PATH: `${bin}:/usr/bin:/bin` }, timeout: 60_000 });
      const running = children.filter(([, { pid }]) => findProcess(Number(pid))).map(([name]) => name);
      expect(running).toEqual(['otherRedis', 'shell', 'editor']);
      expect(existsSync(folder)).toBe(false);
    } finally {
      for (const [, child] of children) child.kill();
    }
  },
);
