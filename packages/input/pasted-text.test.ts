import { describe, expect, it } from '@jest/globals';
import { findTypingMistake, tidyYaml } from './pasted-text.js';

describe('YAML is repaired', () => {
  it.each([
    ['in a fence', '```yaml\na: 1\n```\n', '\na: 1\n\n'],
    ['in a fence of tildes, after a comment', '# x\n~~~\na: 1\n~~~', '\n\na: 1\n'],
    ['with only the opening fence', '```yml\na: 1', '\na: 1'],
    ['with only the closing fence', 'a: 1\n```\n', 'a: 1\n\n'],
    [
      'with full-width colons',
      'a：\n  b：45%\n  c：　x：y\n  d:\n  - e： 1',
      'a: \n  b: 45%\n  c: x：y\n  d:\n  - e: 1',
    ],
    ['with full-width signs in braces', 'a: {b：1，c：2}', 'a: {b: 1,c: 2}'],
    ['with tabs alone', 'a:\n\tb:\n\t\t- c: 1\n\t\t  d: 2', 'a:\n  b:\n    - c: 1\n      d: 2'],
  ])('%s', (_, typed, tidy) => {
    expect(tidyYaml(typed)).toBe(tidy);
  });
});

describe('YAML stays as it is', () => {
  it.each([
    ['in the text of a block', 'about: |\n  CPU：高\n  \tindented\n  ```\n  x\n  ```\nb: 1'],
    ['in a text over two lines', 'about: one\n  CPU：高'],
    ['in quotes', 'a: {b: "x：y，z"}'],
    ['in JSON with tabs', '{\n\t"a": "x：y"\n}'],
    ['with tabs beside spaces, whose depth is unknown', 'a:\n    b: 1\n\tc: 2'],
    ['with two blocks', '```\na: 1\n```\n```\nb: 1\n```'],
    ['with keys outside of the block', 'a: 1\n```\nb: 1\n```'],
  ])('%s', (_, text) => {
    expect(tidyYaml(text)).toBe(text);
  });
});

it.each([
  ['a:\n  b: 1\n\tc: 2', 3, 'indented with a tab'],
  ['a:\n  b: 1\n　c: 2', 3, 'full-width space'],
  ['a:\n  b:1\n  c: 2', 2, 'a space is missing'],
  ['a: 1\n```\nc: 2', 2, 'Markdown fence'],
  ['a: 1\n问题：x\nc: 2', 2, 'full-width colon'],
])('an error at c in %j has its cause in line %i: %s', (text, line, cause) => {
  expect(findTypingMistake(text, text.lastIndexOf('c'))).toMatchObject({
    line,
    message: expect.stringContaining(cause),
  });
});
