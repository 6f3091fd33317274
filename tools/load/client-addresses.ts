import { createServer, isIPv4 } from 'node:net';
import type { FrontDoorClient } from '#client/front-door-client.js';
import { clientAddress, forwardedAddress } from './load-plan.js';

/**
 * Whether each client can reach a host from a loopback address of its own. Linux has all of 127.0.0.0/8. macOS has
 * only 127.0.0.1 unless its user has added aliases, so the system is asked instead of judged by its name.
 */
export async function hasClientAddresses(host: string, clients: number): Promise<boolean> {
  if (!isIPv4(host) || !host.startsWith('127.')) return false;
  for (let client = 0; client < clients; client++) if (!(await canBind(clientAddress(client)))) return false;
  return true;
}

/** Whether a shop's nginx follows the X-Forwarded-For of this machine. Undefined if the server does not tell. */
export async function askIfTrustedProxy(frontDoor: FrontDoorClient): Promise<boolean | undefined> {
  const address = forwardedAddress(0);
  const call = { method: 'GET', path: '/healthz', headers: { 'x-forwarded-for': address } };
  const response = await frontDoor.send(call).catch(() => undefined);
  const seen = response?.headers.get('x-client-address') ?? undefined;
  return seen === undefined ? undefined : seen === address;
}

function canBind(address: string): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer().once('error', () => resolve(false));
    server.listen(0, address, () => server.close(() => resolve(true)));
  });
}
