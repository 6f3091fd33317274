import { expect, test } from '@jest/globals';
import { parseHttpUrl } from './http-url.js';

test.each([
  ['localhost:8080', 'http://localhost:8080/'],
  [' HTTP://LocalHost:8080/ ', 'http://localhost:8080/'],
  [':8080', 'http://localhost:8080/'],
  ['8080', 'http://localhost:8080/'],
  ['[::1]:8080', 'http://[::1]:8080/'],
  ['//127.0.0.1/v1/traces', 'http://127.0.0.1/v1/traces'],
  ['https://shop.example', 'https://shop.example/'],
])('%j is the address %s', (text, href) => expect(parseHttpUrl(text)?.href).toBe(href));

test.each(['', '/api', 'ftp://localhost', 'http//localhost', 'localhost:99999', 'two words'])(
  '%j is no address',
  (text) => expect(parseHttpUrl(text)).toBeUndefined(),
);
