import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { listFiles, root } from '#bootstrap/shared/folders.mjs';

export interface ManualCommand {
  /** The nearest heading above the command, of any level. */
  readonly heading: string;
  readonly line: string;
}

const headingOrBlock = /^#+ (.+)$|^```(\w*).*\n([^]*?)^```/gm;
/** A here-document and a quoted script belong to their command. */
const command = /^.*<<'EOF'\n[^]*?^EOF$|^.* '\n[^']*'.*$|^.+$/gm;

/** Returns the English pages of docs/guide, as paths within that folder. */
export function listGuidePages(): string[] {
  return listFiles('docs/guide', '.md')
    .map((file) => file.slice('docs/guide/'.length))
    .filter((page) => !page.includes('.zh-CN.'));
}

/** Returns the commands in the `sh` blocks of a page in docs/guide, with continued lines joined. */
export function readCommands(page: string): ManualCommand[] {
  const text = readFileSync(join(root, 'docs/guide', page), 'utf8');
  let heading = '';
  return [...text.matchAll(headingOrBlock)].flatMap(([, title, language, block = '']) => {
    heading = title ?? heading;
    const lines = language === 'sh' ? block.replaceAll(/\\\n */g, '').match(command) : null;
    return (lines ?? []).map((line) => ({ heading, line: line.trimStart() }));
  });
}

/** Returns the arguments of each `npx tristate` between a heading of a page in docs/guide and the next heading. */
export function commandsOfManual(page: string, heading: string): string[][] {
  const commands = readCommands(page).filter(
    (one) => one.heading === heading && one.line.startsWith('npx tristate '),
  );
  assert.ok(commands.length > 0, `${page} has no command below "${heading}"`);
  return commands.map(({ line }) => line.split(' ').slice(2));
}
