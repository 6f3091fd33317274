import { expect, test } from '@jest/globals';
import { adviseRepair } from './advise-repair.js';

const gid = '019b5512-0000-7000-8000-000000000001';
const advise = (...found: string[]) =>
  adviseRepair({ laws: found.map((actual) => ({ name: '', ok: false, expected: '', actual })) });

test('a diverged order gets one command, and a PENDING one gets none', () => {
  const lines = advise(
    `1 exceptions: ${gid} was taken without a confirmed order`,
    `1 exceptions: ${gid} is confirmed but nothing was taken`,
  );
  expect(lines.filter((line) => line.includes('npx'))).toEqual([`  npx tristate transaction repair ${gid}`]);
  expect(advise(`1: ${gid}`)).toEqual([]);
});

test('each of many orders is named, and they get one command', () => {
  const gids = Array.from({ length: 7 }, (_, index) => `${gid.slice(0, -1)}${index}`);
  const lines = adviseRepair({ laws: [{ name: '', ok: false, expected: '', actual: '7 exceptions', gids }] });
  expect(lines.filter((line) => line.startsWith('  '))).toEqual(
    [...gids, 'npx tristate transaction repair --all'].map((line) => `  ${line}`),
  );
});

test('a stage without a coordinator gets no repair command', () => {
  const laws = [{ name: '', ok: false, expected: '', actual: '1 exceptions', gids: [gid] }];
  const text = adviseRepair({ laws }, false).join('\n');
  expect(text).toContain('no coordinator');
  expect(text).not.toContain('transaction repair');
});

test('a truncated list says how many orders there are', () => {
  const gids = Array.from({ length: 7 }, (_, index) => `${gid.slice(0, -1)}${index}`);
  const lines = adviseRepair({ laws: [{ name: '', ok: false, expected: '', actual: '', gids, orders: 90 }] });
  expect(lines).toContain('The services disagree about at least 90 transactions. These are 7 of them:');
});
