import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { repositoryRoot } from '#launcher/repository.js';
import { helm } from './render.js';
import { commandsOf, wordsOf } from '../docs/shell-commands.js';

const read = (file) => readFileSync(join(repositoryRoot, file), 'utf8');

describe('the tutorial for kind and minikube', () => {
  const commands = commandsOf('developer');

  test('installs and upgrades with values that Helm renders, and with the image that it has built', () => {
    const image = wordsOf(commands.find((line) => line.startsWith('docker build')))[3];
    // Match anywhere in the line, because the tutorial runs each `helm upgrade` as an argument of `run watch --`.
    const releases = commands.flatMap((line) => /\bhelm (?:install|upgrade) .*/.exec(line)?.[0] ?? []);
    expect(releases).toHaveLength(3);
    for (const line of releases) {
      const [, , release, chart, ...options] = wordsOf(line)
        .filter((word) => word !== '--reset-then-reuse-values')
        .map((word) => (word.endsWith('.yaml') ? join(repositoryRoot, word) : word));
      const { status, output, errors } = helm('template', release, join(repositoryRoot, chart), ...options);
      expect([status, errors]).toEqual([0, expect.not.stringContaining('Error')]);
      expect(output).toContain(`image: ${image}\n`);
    }
    expect(commands.filter((line) => / load /.test(line) && !line.includes(image))).toEqual([]);
  });

  test('names the cluster of its configuration', () => {
    const file = wordsOf(commands.find((line) => line.startsWith('kind create'))).at(-1);
    expect(existsSync(join(repositoryRoot, file))).toBe(true);
    const named = commands.flatMap((line) => /^kind .*--name (\S+)/.exec(line)?.[1] ?? []);
    expect(named).toEqual([parse(read(file)).name, parse(read(file)).name]);
  });
});
