import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { repositoryRoot } from '#launcher/repository.js';
import { commandsOf, parseTristate } from './shell-commands.js';

const read = (file) => readFileSync(join(repositoryRoot, file), 'utf8');

describe('the command line accepts', () => {
  const ofTopics = read('docs/guide/topics.md').match(/npx tristate [^`]+/g);
  const ofTutorials = ['architect', 'developer', 'load-tester']
    .flatMap(commandsOf)
    .filter((line) => line.startsWith('npx tristate '));

  test('each command of the topics and the tutorials', () => {
    const errors = [...ofTopics, ...ofTutorials].flatMap((line) => {
      try {
        parseTristate(line);
        return [];
      } catch (error) {
        return [`${line}: ${error.message}`];
      }
    });
    expect(errors).toEqual([]);
  });

  test.each(['lab kap', 'order --explian', 'order --protocol 4pc'])('no mistake such as %s', (words) => {
    expect(() => parseTristate(`npx tristate ${words}`)).toThrow(/does not accept|is invalid/);
  });
});
