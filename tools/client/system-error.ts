import { errorCode } from './error-code.js';

const freeSpace = 'Free some space, or choose a folder on another disk';
export const diskFullAdvice = `The disk is full. ${freeSpace}.`;

const causes: Readonly<Record<string, string>> = {
  ENOSPC: `the disk is full. ${freeSpace}`,
  EDQUOT: `your quota of the disk is used up. ${freeSpace}`,
  EFBIG: 'the file is too large for its file system, or for `ulimit -f`',
  EROFS: 'the file system is read-only',
  EACCES: 'permission denied',
  EIO: 'the disk reports an error',
  EMFILE: 'this process has too many open files. Raise the limit with `ulimit -n`',
};

/** A sentence about an error whose cause is the state of this machine. A stack trace would not help with it. */
export function describeSystemError(error: unknown): string | undefined {
  const code = String(errorCode(error));
  if (!(error instanceof Error) || !Object.hasOwn(causes, code)) return undefined;
  const { path, syscall } = error as NodeJS.ErrnoException;
  // Linux reports its limit of watched files as ENOSPC.
  if (syscall === 'watch') return error.message;
  return `Cannot ${path === undefined ? 'continue' : `use ${path}`}: ${causes[code]}.`;
}
