import { once } from 'node:events';
import { createServer } from 'node:net';
import { networkInterfaces } from 'node:os';
import { expect, it } from '@jest/globals';
import { findFreePorts, probePort } from './ports.js';

const hasIpv6 = Object.values(networkInterfaces()).some((list) =>
  list?.some(({ address }) => address === '::1'),
);

it.each(['127.0.0.1', ...(hasIpv6 ? ['::1'] : [])])(
  'a port is in use while a program listens on %s',
  async (host) => {
    const [port = 0] = await findFreePorts(1);
    const other = createServer((socket) => socket.destroy());
    await once(other.listen(port, host), 'listening');
    const whileListening = await probePort(port);
    await once(other.close(), 'close');
    expect([whileListening, await probePort(port)]).toEqual(['in-use', 'free']);
  },
);
