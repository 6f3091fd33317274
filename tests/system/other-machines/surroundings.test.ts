// The command line on machines that differ from this one. A module that Node loads first imitates the difference.
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { describe, expect, it, jest } from '@jest/globals';
import { repositoryRoot } from '#launcher/repository.js';
import { newTempFolder } from '../../support/run/temp-folder.js';

jest.setTimeout(60_000);

const folder = newTempFolder();

function tristate(imitation: string, line: string) {
  const args = [`--import=data:text/javascript,${encodeURIComponent(imitation)}`, 'bootstrap/cli.mjs'];
  return spawnSync(process.execPath, [...args, ...line.split(' ')], {
    cwd: repositoryRoot,
    encoding: 'utf8',
    timeout: 50_000,
  });
}

describe('on a disk that accepts no more data', () => {
  const failingWrites = (code: string): string => `
    import fs from 'node:fs';
    const write = fs.writeFileSync;
    fs.writeFileSync = (path, ...rest) => {
      if (!String(path).startsWith(${JSON.stringify(folder)})) return write(path, ...rest);
      throw Object.assign(new Error('${code}: write'), { code: '${code}', syscall: 'write' });
    };`;

  it.each([
    ['ENOSPC', 'the disk is full'],
    ['EDQUOT', 'your quota of the disk is used up'],
  ])('`up` explains %s without a stack trace', (code, cause) => {
    const { status, stderr } = tristate(failingWrites(code), `up --stage 1 --state ${join(folder, code)}`);
    expect(status).toBe(1);
    expect(stderr).toContain(cause);
    expect(stderr).not.toMatch(/^\s+at /m);
  });
});

describe('`evolution` on macOS, which has no CPU quotas', () => {
  const onMac = "Object.defineProperty(process, 'platform', { value: 'darwin' });";

  it('leaves the capacity out, and goes on', () => {
    // Ends the command at the start of its first shop, which is the subject of other tests.
    const untilFirstShop = `
      import children from 'node:child_process';
      children.fork = () => { console.log('a shop starts'); process.exit(0); };`;
    const { stdout } = tristate(onMac + untilFirstShop, 'evolution --stages 1');
    expect(stdout).toMatch(/need Linux or WSL 2, so it is left out[^]*a shop starts/);
  });

  it('refuses the capacity if it is asked for, before any shop starts', () => {
    const { status, stdout, stderr } = tristate(onMac, 'evolution --pressures capacity');
    expect([status, stdout]).toEqual([1, '']);
    expect(stderr).toContain('Choose other --pressures');
  });
});
