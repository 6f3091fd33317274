import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '#bootstrap/shared/folders.mjs';

/** Returns the arguments of each `npx tristate` between a heading of a page in docs/guide and the next heading. */
export function commandsOfManual(page: string, heading: string): string[][] {
  const text = readFileSync(join(root, 'docs/guide', page), 'utf8');
  const section = text.split(`# ${heading}\n`)[1]?.split('\n#')[0] ?? '';
  const commands = section.match(/(?<=^npx tristate ).*/gm);
  assert.ok(commands, `${page} has no command below "${heading}"`);
  return commands.map((command) => command.split(' '));
}
