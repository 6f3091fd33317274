import type { BranchKey } from './branch-handler.js';

/** Maximum number of branches in a prepared transaction, which holds its locks until the slowest decision. */
export const maxPreparedBranches = 64;

const prefix = 'set:';
const digits = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_';
/** Digits of a branch: one for its index, below 64, and 22 for its gid. */
const branchLength = 23;
/** Three hexadecimal digits are two digits of base 64. */
const hexInPair = 3;

/** Name of a prepared transaction of 2PC. It lists the branches, so that they can be found after every crash. */
export function nameOfSet(branches: readonly BranchKey[]): string {
  const [first, ...others] = branches;
  if (first !== undefined && others.length === 0) return `${first.gid}/${first.branch}`;
  return prefix + branches.map(({ gid, branch }) => digits.charAt(branch) + pack(gid)).join('');
}

/** Branches of a prepared transaction of 2PC. Undefined for other names. */
export function branchesOfSet(name: string): BranchKey[] | undefined {
  const single = /^([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})\/([0-9]{1,2})$/.exec(name);
  if (single !== null) return [{ gid: single[1] ?? '', branch: Number(single[2]) }];
  const packed = name.slice(prefix.length);
  if (!name.startsWith(prefix) || packed.length % branchLength !== 0 || !/^[\w-]+$/.test(packed))
    return undefined;
  return Array.from({ length: packed.length / branchLength }, (_, index) => {
    const text = packed.slice(index * branchLength, (index + 1) * branchLength);
    return { gid: unpack(text.slice(1)), branch: digits.indexOf(text.charAt(0)) };
  });
}

/** A UUID has 32 hexadecimal digits, and a zero makes the number a multiple of three. */
function pack(gid: string): string {
  const hex = `0${gid.replaceAll('-', '')}`;
  let packed = '';
  for (let at = 0; at < hex.length; at += hexInPair) {
    const value = Number.parseInt(hex.slice(at, at + hexInPair), 16);
    packed += digits.charAt(value >> 6) + digits.charAt(value & 63);
  }
  return packed;
}

function unpack(packed: string): string {
  let hex = '';
  for (let at = 0; at < packed.length; at += 2) {
    const value = digits.indexOf(packed.charAt(at)) * 64 + digits.indexOf(packed.charAt(at + 1));
    hex += value.toString(16).padStart(hexInPair, '0');
  }
  return hex.slice(1).replace(/^(.{8})(.{4})(.{4})(.{4})(.{12})$/, '$1-$2-$3-$4-$5');
}
