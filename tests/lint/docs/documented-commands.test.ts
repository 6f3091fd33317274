import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { repositoryRoot } from '#launcher/repository.js';
import { listGuidePages, readCommands } from '../../support/manual-commands.js';
import { parseTristate } from './shell-commands.js';

const read = (file) => readFileSync(join(repositoryRoot, file), 'utf8');

describe('the command line accepts', () => {
  const ofTopics = read('docs/guide/topics.md').match(/npx tristate [^`]+/g);
  const ofGuide = listGuidePages()
    .flatMap(readCommands)
    // The shell would handle a redirection, and replace a variable.
    .map(({ line }) => line.replace(/ >\S+$/, ''))
    .filter((line) => line.startsWith('npx tristate ') && !/ \$\w+$/.test(line));

  test('each command of the guide', () => {
    const errors = [...ofTopics, ...ofGuide].flatMap((line) => {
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
