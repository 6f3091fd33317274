import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { listFiles, root } from '#bootstrap/shared/folders.mjs';
import { expectGenerated } from '../../support/run/expect-generated.js';

/** A link to a file of the example, and the block of code after it. */
const listing = /^(\[[^\]]+\]\(\.\.\/\.\.\/(examples\/[^)]+)\)\n\n```\w+\n)[^]*?^```$/gm;

describe('docs/guide/add-a-service.md', () => {
  const page = path.join(root, 'docs/guide/add-a-service.md');

  // UPDATE=1 copies the files into the page.
  it('shows the main files of the example as they are', () => {
    const shown: string[] = [];
    const expected = readFileSync(page, 'utf8').replaceAll(listing, (_, head: string, file: string) => {
      shown.push(file);
      return `${head}${readFileSync(path.join(root, file), 'utf8')}\`\`\``;
    });
    expectGenerated(page, expected);
    expect(shown).toContain('examples/shipping/adapters/book-shipment.ts');
  });

  it('links to every file of the example', () => {
    const text = readFileSync(page, 'utf8');
    expect(listFiles('examples/shipping', '').filter((file) => !text.includes(`](../../${file})`))).toEqual(
      [],
    );
  });
});

it('docs/reference/transactions.md quotes the controller of examples/tickets as it is', () => {
  const read = (file) => readFileSync(path.join(root, file), 'utf8').replaceAll(/^ +/gm, '');
  const [, excerpt] = /```ts\n([^]*?)```/.exec(read('docs/reference/transactions.md'));
  expect(read('examples/tickets/tickets.controller.ts')).toContain(excerpt);
});
