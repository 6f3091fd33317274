import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { expect } from '@jest/globals';
import { itIf } from '../../../support/run/it-if.js';
import { newTempFolder } from '../../../support/run/temp-folder.js';

/** A resolver in which dead.test answers only once a file exists, and all other names lead to loopback. */
const resolver = `
  #define _GNU_SOURCE
  #include <dlfcn.h>
  #include <netdb.h>
  #include <string.h>
  #include <unistd.h>
  int getaddrinfo(const char *name, const char *service, const struct addrinfo *hints, struct addrinfo **found) {
    while (strcmp(name, "dead.test") == 0 && access("answered", F_OK) != 0) usleep(10000);
    return ((__typeof__(&getaddrinfo)) dlsym(RTLD_NEXT, "getaddrinfo"))("127.0.0.1", service, hints, found);
  }`;

const sharing = new URL('../../../../packages/service-kit/connections/share-look-ups.js', import.meta.url);

const program = (attempt: string): string => `
  import dns from 'node:dns';
  import { once } from 'node:events';
  import { writeFileSync } from 'node:fs';
  import { connect, createServer } from 'node:net';
  import { shareLookUps } from ${JSON.stringify(sharing.href)};
  shareLookUps();
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address();
  const attempts = Array.from({ length: 20 }, () => ${attempt});
  await once(connect(port, 'alive.test'), 'connect');
  writeFileSync('answered', '');
  console.log((await Promise.all(attempts)).length);
  process.exit(0);`;

itIf(process.platform === 'linux').each([
  ['sockets', `once(connect(port, 'dead.test'), 'connect')`],
  ['gRPC', `dns.promises.lookup('dead.test', { all: true })`],
])('a living server is reached while the look-ups of %s for a dead one hang', (_, attempt) => {
  const cwd = newTempFolder();
  execFileSync('cc', ['-shared', '-fPIC', '-x', 'c', '-o', 'resolver.so', '-', '-ldl'], {
    cwd,
    input: resolver,
  });
  const env = { LD_PRELOAD: path.join(cwd, 'resolver.so') };
  const options = { cwd, env, input: program(attempt), timeout: 30_000, encoding: 'utf8' } as const;
  expect(execFileSync(process.execPath, ['--input-type=module'], options)).toBe('20\n');
});
