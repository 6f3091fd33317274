import { expect, test } from '@jest/globals';
import { explainKubectlError } from './kubectl-errors.js';

const log = 'E1231 14:40:19.123456    4711 memcache.go:265] no API group list\n';
const refused = (address) =>
  `The connection to the server ${address} was refused - did you specify the right host or port?`;

test.each([
  [refused('localhost:8080'), 'no cluster selected'],
  ['Error in configuration: context was not found for specified context: gone', 'no cluster selected'],
  [refused('127.0.0.1:40123'), 'stopped or still starting'],
  ['Unable to connect to the server: net/http: TLS handshake timeout', 'stopped or still starting'],
  ['Unable to connect to the server: x509: certificate signed by unknown authority', 'credentials'],
  ['Error from server (Forbidden): nodes is forbidden: User "ada" cannot list resource "nodes"', 'can-i'],
  [
    'error: unable to upgrade connection: container not found ("nginx")',
    'Wait until `kubectl get pods --namespace shop`',
  ],
])('"%s" loses its log lines, and gets a remedy', (message, remedy) => {
  const stderr = `${log.repeat(5)}Defaulted container "nginx" out of: nginx, wait (init)\n${message}\n`;
  expect(explainKubectlError(stderr, 'shop').split('\n')).toEqual([message, expect.stringContaining(remedy)]);
});

test('an unknown error stays whole, and the log serves if there is no other message', () => {
  expect(explainKubectlError('The Job is invalid:\n* no image\n', 'shop')).toBe(
    'The Job is invalid:\n* no image',
  );
  expect(explainKubectlError(log.repeat(2), 'shop')).toBe('no API group list');
});
