import { describe, expect, test } from '@jest/globals';
import { InvalidArgumentError } from 'commander';

import { addSwitch } from './settings.js';

describe('a setting on the command line', () => {
  test('is merged with the others, and the last value counts', () => {
    const first = addSwitch('cache.filter=off', undefined);
    const second = addSwitch('overload.enabled=off', first);
    expect(addSwitch('cache.filter=on', second)).toEqual({
      cache: { filter: true },
      overload: { enabled: false },
    });
  });

  test.each([
    ['cache.filtre=off', /Did you mean cache\.filter\?/],
    ['cache.filter', /Write cache\.filter=on or =off/],
    ['cache.filter=maybe', /Write cache\.filter=on/],
    ['cache.filter=on=off', /Write cache\.filter=on/],
    ['cache=off', /Choose from cache\.nullMarker/],
    ['__proto__.polluted=on', /Choose from/],
    ['', /Write NAME=on/],
  ])('%s is rejected', (text, why) => {
    expect(() => addSwitch(text, undefined)).toThrow(InvalidArgumentError);
    expect(() => addSwitch(text, undefined)).toThrow(why);
  });
});
