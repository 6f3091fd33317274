/** Each command in a `sh` block of the guide that changes a shop is run from its page, or is listed in not-run.ts. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { listFiles, root } from '#bootstrap/shared/folders.mjs';
import { guideWalks } from '../../support/guide-walks.js';
import { listGuidePages, readCommands } from '../../support/manual-commands.js';
import { notRun } from './not-run.js';

const read = (file: string): string => readFileSync(join(root, file), 'utf8');
const pages = listGuidePages();

/** The pages of which a test runs every command. */
const wholePages: Record<string, string> = {
  'tutorials/architect.md': 'tests/system/load/on-demand/tutorials.test.ts',
  'tutorials/load-tester.md': 'tests/system/load/on-demand/tutorials.test.ts',
  'tutorials/developer.md': 'tests/all/cluster/tutorial-check.ts',
  'call-the-api.md': 'tests/system/e2e/call-the-api.test.ts',
  'use-in-your-application.md': 'tests/all/package/own-application.ts',
};

/** Every other command counts as a change, so that a new kind of command cannot pass unnoticed. */
const changesNoShop = [
  /^npx tristate (--kube \S+ )?(status|verify|members|doctor|stages|console|balance show|process list|fault points)\b/,
  /^npx tristate database( +#|$)/,
  // These start temporary shops, or need no shop.
  /^npx tristate (run (?!watch)|balance compare --(backend|candidate))|^nginx -T |^npm run bench /,
  /^(export |\w+=\S+$|for .*; do$|done$|git pull$|npm config |micromamba create |wrk |k6 run )/,
  /^curl -H "[^"]+" \S+$|^\(umask 077; docker compose exec -T \S+ cat /,
];
const changesShop = (line: string): boolean => !changesNoShop.some((pattern) => pattern.test(line));

/** A test takes as many commands from a section as it has names for them: `const [backup, restore] = …`. */
const takers = listFiles('tests', '.ts').flatMap((file) => [
  ...read(file).matchAll(/const \[(.+)\] = commandsOfManual\('(.+)', '(.+)'\)/g),
]);
function countTaken(page: string, heading: string): number {
  const own = takers.filter((taker) => taker[2] === page && taker[3] === heading);
  return Math.max(0, ...own.map(([, names]) => names.split(',').length));
}

/** Returns the number of commands that guide.test.ts runs from the beginning of a section. */
function countWalked(page: string, heading: string): number {
  const sections = Object.values(guideWalks).flatMap((walk) => walk.sections);
  const [, , ...steps] = sections.find((section) => section[0] === page && section[1] === heading) ?? [];
  return steps.length;
}

/** Returns the commands that change a shop and that no test takes, by heading. */
function listUntaken(page: string): Record<string, string[]> {
  const untaken: Record<string, string[]> = {};
  const commands = page in wholePages ? [] : readCommands(page);
  for (const command of commands) {
    const { heading, line } = command;
    const ofSection = commands.filter((one) => one.heading === heading);
    const offered = ofSection.filter((one) => one.line.startsWith('npx tristate '));
    const isTaken =
      offered.slice(0, countTaken(page, heading)).includes(command) ||
      ofSection.indexOf(command) < countWalked(page, heading);
    if (changesShop(line) && !isTaken) (untaken[heading] ??= []).push(line);
  }
  return untaken;
}

it.each(pages)('%s has no change of a shop that is neither run nor listed as not run', (page) => {
  const [untaken, listed] = [listUntaken(page), notRun[page] ?? {}];
  const differences = Object.keys({ ...untaken, ...listed })
    .map((heading) => ({ heading, untaken: untaken[heading] ?? [], listed: listed[heading]?.[0] ?? 0 }))
    .filter((section) => section.untaken.length !== section.listed);
  expect(differences).toEqual([]);
});

it('names only pages that exist, and tests that read their pages', () => {
  expect(pages).toEqual(expect.arrayContaining(Object.keys({ ...notRun, ...wholePages })));
  for (const [page, test] of Object.entries(wholePages))
    expect(read(test)).toContain(page.replace(/^tutorials\/(.*)\.md$/, "'$1'"));
});
