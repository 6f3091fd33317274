import { execFileSync, spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { NginxBalancer } from '#labs/balancing/nginx-balancer.js';
import { findServer, isInstalled } from '#launcher/system/find-server.js';
import { errorLogArguments } from '#launcher/servers/nginx.js';
import { findFreePorts } from '#launcher/system/ports.js';
import { answersOk } from '#launcher/system/readiness.js';
import { frontDoorStrategies } from '#protocols/balancing/strategy.js';
import { renderFrontDoor } from '#nginx/front-door.js';
import { newTempFolder } from '../../support/run/temp-folder.js';

const nginx = findServer('nginx');
const folder = newTempFolder();

const newServers = async (count: number): Promise<{ address: string; weight: number }[]> =>
  (await findFreePorts(count)).map((port) => ({ address: `127.0.0.1:${port}`, weight: 100 }));

/** Compiles a library that reports this page size, and aligns shared memory to it as such a kernel would. */
function imitatePages(bytes: number): string {
  const library = path.join(folder, `pages-${bytes}.so`);
  const input = `
    #include <sys/mman.h>
    #include <sys/syscall.h>
    #include <unistd.h>
    int getpagesize(void) { return ${bytes}; }
    void *mmap64(void *at, size_t size, int access, int flags, int file, off_t offset) {
      long slack = flags == (MAP_ANON | MAP_SHARED) ? ${bytes} - 1 : 0;
      return (void *) ((syscall(SYS_mmap, at, size + slack, access, flags, file, offset) + slack) & ~slack);
    }`;
  execFileSync('cc', ['-shared', '-fPIC', '-o', library, '-x', 'c', '-'], { input });
  return library;
}

function problemsOf(configuration: string, library: string): string {
  writeFileSync(path.join(folder, 'nginx.conf'), configuration);
  const args = ['-t', '-p', `${folder}/`, '-c', 'nginx.conf', ...errorLogArguments(nginx)];
  const { status, stderr } = spawnSync(nginx, args, { env: { LD_PRELOAD: library }, encoding: 'utf8' });
  return status === 0 ? '' : `${status}: ${stderr}`;
}

(process.platform === 'linux' && isInstalled('cc') ? describe : describe.skip)(
  'with large memory pages',
  () => {
    it.each([16, 64])('nginx accepts the configuration of each strategy at %i KiB', async (kibibytes) => {
      const library = imitatePages(kibibytes * 1024);
      const [own, ...servers] = await newServers(17);
      for (const strategy of frontDoorStrategies) {
        const configuration = renderFrontDoor({
          listen: own?.address ?? '',
          workers: 2,
          upstreamKeepAlive: 32,
          orderDeadlineMs: 2_000,
          strategy,
          limits: { enabled: true, ordersInFlight: 64, readsInFlight: 128 },
          upstreams: new Map(['account', 'inventory', 'order'].map((service) => [service, servers])),
        });
        expect(problemsOf(configuration, library)).toBe('');
        // Shows that the imitation is in force.
        expect(problemsOf(configuration.replace(/(zone order) \w+/, '$1 64k'), library)).toContain(
          'too small',
        );
      }
    });
  },
);

it('the balancing lab starts an nginx without the option -e, like 1.18 of Ubuntu 22.04', async () => {
  const script = `#!/bin/sh\ncase " $* " in *' -e '*) exit 1;; esac\nexec '${nginx}' "$@"\n`;
  writeFileSync(path.join(folder, 'nginx'), script, { mode: 0o755 });
  const searchPath = process.env['PATH'];
  process.env['PATH'] = folder;
  try {
    expect(errorLogArguments(findServer('nginx'))).toEqual([]);
    const balancer = await NginxBalancer.start('round-robin', await newServers(1));
    const isHealthy = await answersOk(balancer.port, '/healthz');
    await balancer.close();
    expect(isHealthy).toBe(true);
  } finally {
    process.env['PATH'] = searchPath;
  }
});
