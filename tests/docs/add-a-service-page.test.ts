import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { listFiles, root } from '#bootstrap/folders.mjs';
import { expectGenerated } from '../run/expect-generated.js';

/** A link to a file of the example, and the block of code after it. */
const listing = /^(\[[^\]]+\]\(\.\.\/(examples\/[^)]+)\)\n\n```\w+\n)[^]*?^```$/gm;

describe.each([
  ['docs/add-a-service.md', 'examples/shipping'],
  ['docs/design/coordinator.md', 'examples/tickets'],
])('%s', (name, example) => {
  const page = path.join(root, name);

  // UPDATE=1 copies the files into the page.
  it('shows every file of the example as it is', () => {
    const shown: string[] = [];
    const expected = readFileSync(page, 'utf8').replaceAll(listing, (_, head: string, file: string) => {
      shown.push(file);
      return `${head}${readFileSync(path.join(root, file), 'utf8')}\`\`\``;
    });
    expectGenerated(page, expected);
    expect(shown.sort()).toEqual(listFiles(example, ''));
  });
});
