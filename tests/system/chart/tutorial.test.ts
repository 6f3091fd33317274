import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { defaultCluster } from '#deploy/options.js';
import { repositoryRoot } from '#launcher/repository.js';
import { helm } from './render.js';
import { commandsOf, wordsOf } from '../../lint/docs/shell-commands.js';

const read = (file) => readFileSync(join(repositoryRoot, file), 'utf8');

describe('the tutorial for kind and minikube', () => {
  const commands = commandsOf('developer');

  test('upgrades with values that Helm renders', () => {
    // Match anywhere in the line, because the tutorial runs each `helm upgrade` as an argument of `run watch --`.
    const releases = commands.flatMap((line) => /\bhelm (?:install|upgrade) .*/.exec(line)?.[0] ?? []);
    expect(releases).toHaveLength(2);
    for (const line of releases) {
      const [, , release, chart, ...options] = wordsOf(line)
        .filter((word) => word !== '--reset-then-reuse-values')
        .map((word) => (word.endsWith('.yaml') ? join(repositoryRoot, word) : word));
      const { status, errors } = helm('template', release, join(repositoryRoot, chart), ...options);
      expect([status, errors]).toEqual([0, expect.not.stringContaining('Error')]);
    }
  });

  test('uses and deletes the cluster of `npm run deploy`', () => {
    const named = commands.flatMap((line) => / delete .*--(?:name|profile) (\S+)/.exec(line)?.[1] ?? []);
    expect(named).toEqual([defaultCluster, defaultCluster]);
    expect(parse(read('deploy/kind/two-workers.yaml')).name).toBe(defaultCluster);
  });

  test('adds one line to a service', () => {
    const [, , , script, file] = wordsOf(commands.find((line) => line.startsWith('perl ')));
    const edited = execFileSync('perl', ['-pe', script], { input: read(file), encoding: 'utf8' });
    expect(edited.split('\n')).toHaveLength(read(file).split('\n').length + 1);
  });
});
