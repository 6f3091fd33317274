import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it } from '@jest/globals';
import { SessionClient } from './session-client.js';

// A shop with five database clusters issues tokens of 270 characters.
it.each([
  [10, 32],
  [270, 22],
])(
  'sends 40 tokens of %i characters in parts, and reads from the primary until all are merged',
  async (length, firstPart) => {
    const seen: { tokens: string[]; level: unknown }[] = [];
    const server = createServer(({ headers }, response) => {
      seen.push({
        tokens: headers['x-session']?.toString().split(', ') ?? [],
        level: headers['x-consistency'],
      });
      response
        .setHeader('x-session', `${seen.length}`.padStart(length, 't'))
        .setHeader('connection', 'close')
        .end('{}');
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    try {
      const client = new SessionClient(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
      const read = () => client.send({ method: 'GET', path: '/api/orders' });
      await Promise.all(Array.from({ length: 40 }, read));
      for (let count = 0; count < 3; count++) await read();
      const later = seen.slice(40);
      expect(later.map(({ tokens, level }) => [tokens.length, level])).toEqual([
        [firstPart, 'strong'],
        [41 - firstPart, undefined],
        [1, undefined],
      ]);
      expect(new Set(later.flatMap(({ tokens }) => tokens)).size).toBe(42);
    } finally {
      server.close();
    }
  },
);
