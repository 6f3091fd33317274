// The first start of the built package, on arm64 builds of Node and the servers. qemu-user emulates the
// instructions. The kernel, and so the page size and the order of memory accesses, are not emulated.
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import { repositoryRoot } from '#launcher/repository.js';
import { installPackages } from '../../../all/containers/run.js';
import { itIf } from '../../../support/run/it-if.js';
import { newTempFolder } from '../../../support/run/temp-folder.js';

/**
 * At stage 6 the services need nearly all of their 60 s to start on two cores. Stage 7 adds Redis, which exits under
 * qemu-user, because its test of the kernel reports ARM64-COW-BUG.
 */
const stage = 4;
const timeoutMs = 900_000;
const packages = 'base-files,dash,bash,coreutils,procps,libc-bin,postgresql,redis-server,nginx';
const isRootOnDebian = process.getuid?.() === 0 && existsSync('/etc/debian_version');

const run = (cwd: string, program: string, ...args: string[]): string =>
  execFileSync(program, args, { cwd, encoding: 'utf8', timeout: timeoutMs }).trim();

/** Unpacks packages of Debian 13 into a new folder, without running their scripts. @returns the folder */
function extractDebian(...options: string[]): string {
  const folder = newTempFolder();
  const [mirror = ''] = run('/', 'apt-get', 'indextargets', '--format', '$(SITE)').split('\n');
  // A mirror may be a snapshot.
  const anyAge = '--aptopt=Acquire::Check-Valid-Until "false"';
  run('/', 'mmdebstrap', '--quiet', '--variant=extract', anyAge, ...options, 'trixie', folder, mirror);
  return folder;
}

itIf(isRootOnDebian)(
  `as root on Debian: the shop of stage ${stage} starts on emulated ARM, and confirms an order`,
  () => {
    expect(installPackages('mmdebstrap', 'iproute2')).toBe(true);
    const emulator = join(extractDebian('--include=qemu-user'), 'usr/bin/qemu-aarch64');
    const root = extractDebian('--architectures=arm64', `--include=${packages}`);
    // Debian has no Node 26.
    const forArm = ['--platform=linux-aarch64', '--channel=conda-forge', `--prefix=${root}/opt/node`];
    run('/', 'micromamba', 'create', '--yes', '--quiet', ...forArm, 'nodejs=26');

    const home = join(root, 'user');
    mkdirSync(home);
    writeFileSync(join(home, 'package.json'), '{}');
    const tarball = run(home, 'npm', 'pack', '--ignore-scripts', '--silent', repositoryRoot);
    run(home, 'npm', 'install', '--cpu=arm64', '--ignore-scripts', '--no-audit', '--silent', `./${tarball}`);

    const up = `tristate up --detach --no-console --stage ${stage} --set services.monolith.replicas=1`;
    const line = `node -p process.arch; ${up}; tristate order; tristate verify`;
    const output = run(
      repositoryRoot,
      'tests/system/other-machines/on-demand/on-arm.sh',
      emulator,
      root,
      line,
    );
    expect(output).toMatch(/^arm64$[^]*CONFIRMED/m);
  },
  timeoutMs,
);
