import { createServer, isIPv4 } from 'node:net';
import { clientAddress } from './load-plan.js';

/**
 * Whether each client can reach a host from a loopback address of its own. Linux has all of 127.0.0.0/8. macOS has
 * only 127.0.0.1 unless its user has added aliases, so the system is asked instead of judged by its name.
 */
export async function hasClientAddresses(host: string, clients: number): Promise<boolean> {
  if (!isIPv4(host) || !host.startsWith('127.')) return false;
  for (let client = 0; client < clients; client++) if (!(await canBind(clientAddress(client)))) return false;
  return true;
}

function canBind(address: string): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer().once('error', () => resolve(false));
    server.listen(0, address, () => server.close(() => resolve(true)));
  });
}
