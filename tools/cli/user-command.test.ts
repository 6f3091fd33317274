import { expect, test } from '@jest/globals';
import { maskSecrets } from './mask-secrets.js';
import { newUserCommand } from './user-command.js';

test.each([
  [
    ['--password', 'two words'],
    ['--password', '***'],
  ],
  [['--password=two words'], ['--password=***']],
  [['postgres://user:p@ss@db/shop'], ['postgres://user:***@db/shop']],
  [['redis://:hunter2@cache'], ['redis://:***@cache']],
  [
    ['--set', 'a=1,secrets.adminToken=hunter2'],
    ['--set', 'a=1,secrets.adminToken=***'],
  ],
  [
    ['-H', 'Authorization: Bearer hunter2'],
    ['-H', 'Authorization: ***'],
  ],
  [
    ['-u', 'ann:hunter2', '{"password": "a b"}'],
    ['-u', 'ann:***', '{"password": ***}'],
  ],
  [
    ['-c', 'PGPASSWORD="a b" psql && x --api-key hunter2 go'],
    ['-c', 'PGPASSWORD=*** psql && x --api-key *** go'],
  ],
])('masks the secret in %j', (words, masked) => {
  expect(maskSecrets(words)).toEqual(masked);
});

test('keeps the words that are no secrets', () => {
  const words = ['--admin-token-file', 'token', 'http://localhost:8080/a', 'delete', 'secret', 'shop'];
  expect(maskSecrets(words)).toEqual(words);
});

test('masks the line for the reports', () => {
  expect(newUserCommand(['sh', '--password', 'hunter2'], {}).line).toBe("sh --password '***'");
});

test.each([
  [['FOO=1', 'echo', 'a b'], /write: -- env FOO=1 echo 'a b'$/],
  [['PGPASSWORD=hunter2', 'psql'], /^Cannot run "PGPASSWORD=\*\*\*".* env 'PGPASSWORD=\*\*\*' psql$/],
  [['echo a | wc', '-l'], /write: -- sh -c 'echo a \| wc -l'$/],
  [['FOO=1 echo'], /write: -- sh -c 'FOO=1 echo'$/],
  [['FOO=1'], /has this name\.$/],
])('advises only a line that runs all of %j', (words, advice) => {
  expect(() => newUserCommand(words, {})).toThrow(advice);
});
