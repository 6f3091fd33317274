import { beforeAll, describe, expect, it } from '@jest/globals';
import type { Command } from 'commander';
import { newProgram } from '#cli/main.js';
import { repositoryRoot } from '#launcher/repository.js';
import { readSurface, recordedSurface, releases } from './read-surface.js';

describe('the public surface', () => {
  let current: Set<string>;
  beforeAll(async () => {
    current = new Set(await readSurface(repositoryRoot));
  });

  // A new name needs an entry for the old one in packages/contract/former-names.ts.
  it.each(releases)('of the release %s still exists', (commit) => {
    const recorded = releases.slice(0, releases.indexOf(commit) + 1).flatMap(recordedSurface);
    for (const kind of ['command', 'route', 'value', 'variable', 'metric', 'script'])
      expect(recorded.filter((name) => name.startsWith(kind)).length).toBeGreaterThan(5);
    expect(recorded.filter((name) => !current.has(name) && !isParsedChoice(name))).toEqual([]);
  });

  it('does not count a choice that its option rejects', () => {
    expect(isParsedChoice('command lab cache --attack avalanche')).toBe(true);
    expect(isParsedChoice('command lab cache --attack landslide')).toBe(false);
  });
});

const program = newProgram();

/** Some options have a parser instead of a list of choices. */
function isParsedChoice(name: string): boolean {
  const [, words = '', flag, choice = ''] = /^command (.+) (--\S+) (\S+)$/.exec(name) ?? [];
  const command = words
    .split(' ')
    .reduce<Command | undefined>(
      (outer, word) => outer?.commands.find((one) => one.name() === word),
      program,
    );
  try {
    return (
      command?.options.find(({ long }) => long === flag)?.parseArg?.<unknown>(choice, undefined) !== undefined
    );
  } catch {
    return false;
  }
}
