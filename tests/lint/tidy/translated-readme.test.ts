import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from '@jest/globals';

const root = path.join(import.meta.dirname, '../../../..');
const read = (name: string): string => readFileSync(path.join(root, name), 'utf8');
const english = read('README.md');
const chinese = read('README.zh-CN.md');

/** Without comments, which are translated. */
const codeBlocks = (text: string): string[] =>
  [...text.matchAll(/^```.*?^```/gms)].map(([block]) => block.replaceAll(/ +# .*$/gm, ''));
const inlineCode = (text: string): string[] =>
  [...text.replaceAll(/^```.*?^```/gms, '').matchAll(/`([^`]+)`/g)].map(([, code = '']) => code);
const headings = (text: string): string[] =>
  [...text.replaceAll(/^```.*?^```/gms, '').matchAll(/^#+ /gm)].map(([level]) => level);
/** Without the links between both files. A link may lead to the translation of a page. */
const links = (text: string): string[] =>
  [...text.matchAll(/\]\(([^)]+)\)/g)].flatMap(([, to = '']) =>
    to.startsWith('README') ? [] : [to.replace('.zh-CN', '')],
  );

describe('README.md and README.zh-CN.md', () => {
  it.each([
    ['commands and output', codeBlocks],
    ['code in the text', inlineCode],
    ['headings', headings],
    ['links', links],
  ])('have the same %s', (_, find) => {
    expect(find(english).length).toBeGreaterThan(5);
    expect(find(chinese)).toEqual(find(english));
  });

  it('link to each other', () => {
    expect(english).toContain('](README.zh-CN.md)');
    expect(chinese).toContain('](README.md)');
  });
});

describe('docs/guide/topics.md and docs/guide/topics.zh-CN.md', () => {
  const topics = (text: string): string[][] =>
    [...text.matchAll(/^\| \[.*\]\((.+?)\) \|.*\| (● )?`(.+)` \|$/gm)].map((row) => row.slice(1));

  it('have the same pages and commands, in the same order', () => {
    expect(topics(read('docs/guide/topics.md')).length).toBeGreaterThan(20);
    expect(topics(read('docs/guide/topics.zh-CN.md').replaceAll(' --lang zh', ''))).toEqual(
      topics(read('docs/guide/topics.md')),
    );
  });

  it('lead a Chinese reader from each topic to a Chinese screen or report', () => {
    const rows = read('docs/guide/topics.zh-CN.md').match(/^\| \[.*/gm);
    expect(rows.filter((row) => !/[?&]lang=zh\)|--lang zh`/.test(row))).toEqual([]);
  });
});
