import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { repositoryRoot } from '#launcher/repository.js';
import { commandsOf } from './shell-commands.js';

test('docs/README.md links to each page of its folder', () => {
  const folder = join(repositoryRoot, 'docs');
  const index = readFileSync(join(folder, 'README.md'), 'utf8');
  const pages = readdirSync(folder).filter((page) => page.endsWith('.md') && page !== 'README.md');
  expect(pages.filter((page) => !index.includes(`](${page}`))).toEqual([]);
});

test.each(['architect', 'developer'])("the %s's tutorial has the same commands in Chinese", (name) => {
  expect(commandsOf(`${name}.zh-CN`)).toEqual(commandsOf(name));
});
