import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { root } from '#bootstrap/shared/folders.mjs';
import { debit } from '#services/account/adapters/account-statements.js';

const read = (file) => readFileSync(join(root, file), 'utf8');
const page = read('docs/how-it-works/follow-an-order.md');

/** The page may indent and wrap code differently from the source. */
const words = (code) => code.trim().split(/\s+/).join(' ');

/** An excerpt is a block of TypeScript directly after a link to its file. `// …` stands for omitted lines. */
const excerpts = [...page.matchAll(/\]\(\.\.\/\.\.\/([^)]+)\)\n\n```ts\n(.*?)```/gs)].map((match) =>
  match.slice(1),
);

test('each block of TypeScript names its file', () => {
  expect(excerpts).toHaveLength(page.match(/^```ts$/gm).length);
});

test.each(excerpts)('the excerpt of %s matches the source', (file, excerpt) => {
  let rest = words(read(file));
  for (const part of excerpt.split('// …').map(words)) {
    expect(rest).toContain(part);
    rest = rest.slice(rest.indexOf(part) + part.length);
  }
});

test('the SQL is the complete statement of the debit', () => {
  const [, sql] = /```sql\n(.*?)```/s.exec(page);
  expect(words(sql.replaceAll(/^--.*$/gm, ''))).toBe(words(debit.text));
});
