import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from '@jest/globals';
import type { IoResult } from '#labs/io/lab.js';
import { repositoryRoot } from '#launcher/repository.js';

/** Forbids io_uring_setup to this process and its children, as containers do, and then runs a command. */
const withFilter = `
  import { spawnSync } from 'node:child_process';
  import koffi from 'koffi';
  const libc = koffi.load(null);
  const prctl = libc.func('int prctl(int, ulong, void *, ulong, ulong)');
  const instruction = (code, ifTrue, ifFalse, value) => {
    const bytes = Buffer.alloc(8);
    bytes.writeUInt16LE(code);
    bytes.set([ifTrue, ifFalse], 2);
    bytes.writeUInt32LE(value, 4);
    return bytes;
  };
  const filter = Buffer.concat([
    instruction(0x20, 0, 0, 0), // load the number of the system call
    instruction(0x15, 0, 1, 425), // io_uring_setup?
    instruction(0x06, 0, 0, 0x00050001), // return EPERM
    instruction(0x06, 0, 0, 0x7fff0000), // allow
  ]);
  const program = Buffer.alloc(16);
  program.writeUInt16LE(filter.length / 8);
  program.writeBigUInt64LE(koffi.address(filter), 8);
  const [PR_SET_SECCOMP, PR_SET_NO_NEW_PRIVS, SECCOMP_MODE_FILTER] = [22, 38, 2];
  if (prctl(PR_SET_NO_NEW_PRIVS, 1, null, 0, 0) !== 0) throw new Error('no_new_privs is not available');
  if (prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, program, 0, 0) !== 0) throw new Error('seccomp is not available');
  const { status } = spawnSync(process.execPath, process.argv.slice(1), { stdio: 'inherit' });
  process.exitCode = status;`;

/** Other systems have neither io_uring nor seccomp. */
const { refusal, prefix } =
  process.platform === 'linux'
    ? {
        refusal: { code: 'system-call', call: 'io_uring_setup', errno: 'EPERM' },
        prefix: ['--input-type=module', '-e', withFilter, '--'],
      }
    : { refusal: { code: 'platform', platform: process.platform }, prefix: [] };

test('a system without io_uring is the reason for its absence, and the other models have figures', async () => {
  const lab = 'bootstrap/tristate.mjs lab io --models io_uring,node --connections 1 --seconds 0.1 --json';
  // An exit code other than 0 rejects.
  const { stdout } = await promisify(execFile)(process.execPath, [...prefix, ...lab.split(' ')], {
    cwd: repositoryRoot,
  });
  const { refused, measurements } = JSON.parse(stdout) as IoResult;
  expect(refused).toEqual([{ model: 'io_uring', refusal }]);
  expect(measurements.map(({ model }) => model)).toEqual(['node']);
});
