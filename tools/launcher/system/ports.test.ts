import { once } from 'node:events';
import { createServer } from 'node:net';
import { networkInterfaces } from 'node:os';
import { afterEach, expect, it, jest } from '@jest/globals';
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

afterEach(() => void jest.restoreAllMocks());

it('searches that begin at the same port find different ports', async () => {
  jest.spyOn(Math, 'random').mockReturnValue(0.5);
  const simultaneous = await Promise.all([findFreePorts(3), findFreePorts(3)]);
  const later = await findFreePorts(3);
  expect(new Set([...simultaneous.flat(), ...later]).size).toBe(9);
});

it('ports are offered again after the range is used up', async () => {
  const [port = 0] = await findFreePorts(1);
  jest.replaceProperty(process, 'env', { ...process.env, TRISTATE_PORTS: `${port}-${port}` });
  expect(await findFreePorts(1)).toEqual([port]);
  await expect(findFreePorts(2)).rejects.toThrow(`there are not 2 free ports from ${port} to ${port}`);
});
