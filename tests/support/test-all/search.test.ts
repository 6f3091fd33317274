import { beforeEach, expect, it } from '@jest/globals';
import { CheckoutForTest } from './checkout-for-test.js';

const passes = `console.log('1 passed, 0 failed');`;
const fails = `console.log('seed', process.argv[1], process.env.SEED); process.exit(1);`;
const skips = `console.log('The cluster is not tested: it needs root.');`;

let checkout: CheckoutForTest;
beforeEach(() => {
  checkout = new CheckoutForTest();
});

/** A harness watches the file of its name. It takes a seed if its name begins with "seeded", and 61 minutes if it is "long". */
function search(scripts: Record<string, string>, ...args: string[]) {
  const harnesses = `() => Object.entries(${JSON.stringify(scripts)}).map(([name, script]) => ({
    name, minutes: name === 'long' ? 61 : 1, command: ['--eval', script], code: [name],
    withSeed: name.startsWith('seeded') ? (seed) => ({ args: [seed], env: { SEED: seed } }) : undefined }))`;
  return checkout.start('search', harnesses, args).ended;
}
const result = (code: number, ran: string[], pattern: string | RegExp) => ({
  code,
  ran,
  text: expect.stringMatching(pattern),
});

it('continues after a failure, and prints the command that repeats it with the same seed', async () => {
  const scripts = { seeded: fails, a: fails, b: passes };
  const first = await search(scripts);
  expect(first).toEqual(result(1, ['seeded', 'a', 'b'], /test:search -- a --once\n1 passed, 2 failed/));
  const [, args, seed] = /npm run test:search -- (seeded --seed (\d+))/.exec(first.text);
  expect(first.text).toContain(`seed ${seed} ${seed}\n`);
  expect(await search(scripts, 'seeded')).toEqual(result(1, ['seeded'], `seed ${seed} ${seed}\n`));
  expect(await search(scripts, ...args.split(' '))).toEqual(result(1, ['seeded'], `seed ${seed} ${seed}\n`));
});

it('draws a new seed for each turn of a harness', async () => {
  const failsAtThirdTurn = `fs.appendFileSync('turns.tmp', 'x'); ${passes} process.exit(Number(fs.statSync('turns.tmp').size === 3));`;
  const { ran, text } = await search({ seeded: failsAtThirdTurn, a: passes });
  expect(ran).toEqual(['seeded', 'a', 'seeded', 'seeded']);
  expect(new Set(text.match(/(?<=seeded, seed )\d+/g)).size).toBe(3);
});

it('starts only what fits into the budget, and does not pass without a test', async () => {
  const scripts = { long: passes, a: passes, b: skips };
  expect(await search(scripts)).toEqual(
    result(0, ['a', 'b'], /b was skipped.*\n1 passed, 0 failed, 1 skipped/),
  );
  expect(await search(scripts, 'b')).toEqual(result(1, ['b'], '0 passed'));
  expect(await search(scripts, 'long', 'a')).toEqual(result(1, [], 'No harness is due'));
  expect(await search(scripts, 'long', '--minutes', '90')).toEqual(result(0, ['long'], '1 passed'));
  expect(await search(scripts, 'a', '--once')).toEqual(result(0, ['a'], '1 passed'));
});

it('sees committed and untracked changes of the code of a harness', async () => {
  const scripts = { a: passes, b: passes, c: passes };
  await search(scripts);
  checkout.write('b');
  checkout.commit();
  checkout.write('c');
  const { text } = await search(scripts, '--list');
  expect(text.match(/^\w(?= .*code has changed)/gm).toSorted()).toEqual(['b', 'c']);
});

it.each(['typo', '--minutes 0', '--minutes 5 --once', 'a --seed 1'])('rejects %s', async (line) => {
  expect(await search({ a: passes }, ...line.split(' '))).toEqual(result(2, [], /^error: /));
});
