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
