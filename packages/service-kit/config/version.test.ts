import { expect, test } from '@jest/globals';
import { withRelease } from './version.js';

test.each([
  ['', '0.4.0'],
  ['examples/releases/wrong', '0.4.0+wrong'],
  ['/app/my-account/main.js', '0.4.0+my-account'],
  ['/app/next.mjs,registry.example:5000/shop:v2', '0.4.0+next.v2'],
  ['tristate:0.4.0', '0.4.0'],
  [`shop@sha256:${'a'.repeat(64)}`, `0.4.0+${'a'.repeat(58)}`],
])('the release "%s" has the version %s', (release, version) => {
  expect(withRelease('0.4.0', release)).toBe(version);
});
