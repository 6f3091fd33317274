import { expect, test } from '@jest/globals';
import { withoutCredentials } from './own-report.js';

test('the page hides the fixed headers that nginx sends to the servers', () => {
  const kept = ['Host shop.test', 'X-Real-IP $remote_addr', 'X-Forwarded-Proto https', 'Accept-Encoding ""'];
  const toText = (headers) => headers.map((header) => `    proxy_set_header ${header};`).join('\n');
  expect(withoutCredentials(toText(kept))).toBe(toText(kept));
  const hidden = withoutCredentials(toText(['X-Api-Key s3cret', 'Authorization "Bearer s3cret $a"']));
  expect(hidden).toContain('proxy_set_header X-Api-Key …;');
  expect(hidden).not.toContain('s3cret');
});
