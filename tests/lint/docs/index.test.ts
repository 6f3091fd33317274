import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { repositoryRoot } from '#launcher/repository.js';
import { commandsOf } from './shell-commands.js';

test('docs/README.md links to each page of the guide and of the reference', () => {
  const folder = join(repositoryRoot, 'docs');
  const index = readFileSync(join(folder, 'README.md'), 'utf8');
  const pages = ['guide', 'guide/tutorials', 'reference']
    .flatMap((part) => readdirSync(join(folder, part)).map((page) => `${part}/${page}`))
    .filter((page) => page.endsWith('.md'));
  expect(pages.filter((page) => !index.includes(`](${page}`))).toEqual([]);
});

test.each(['architect', 'developer', 'load-tester'])(
  "the %s's tutorial has the same commands in Chinese",
  (name) => {
    expect(commandsOf(`${name}.zh-CN`)).toEqual(commandsOf(name));
  },
);
