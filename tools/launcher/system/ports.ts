import { connect, createServer } from 'node:net';

import { errorCode } from '#client/error-code.js';
import { Failure } from '#client/failure.js';

/**
 * Default range, below the ports that systems use for outgoing connections: a restarted service needs its
 * port again. TRISTATE_PORTS sets another range, such as 21000-21999.
 */
const defaultRange = '20000-31999';

function portRange(): { readonly minPort: number; readonly maxPort: number } {
  const [minPort = 0, maxPort = 0] = (process.env['TRISTATE_PORTS'] ?? defaultRange).split('-').map(Number);
  if (!(minPort > 0 && maxPort >= minPort && maxPort < 65_536))
    throw new Failure(
      `TRISTATE_PORTS is ${process.env['TRISTATE_PORTS']}; set it to a range such as ${defaultRange}.`,
    );
  return { minPort, maxPort };
}

export type PortState = 'free' | 'in-use' | 'forbidden';

const connectTimeoutMs = 1_000;
const maxTcpPort = 65_535;

/**
 * State of a port that users reach as `localhost`. A bind alone misses a program on ::1, and on macOS also one that
 * listens on all addresses.
 */
export async function probePort(port: number, host = '127.0.0.1'): Promise<PortState> {
  const state = await tryToBind(port, host);
  if (state !== 'free' || !['127.0.0.1', '0.0.0.0'].includes(host)) return state;
  const accepted = await Promise.all(['127.0.0.1', '::1'].map((address) => acceptsConnection(port, address)));
  return accepted.includes(true) ? 'in-use' : 'free';
}

/** Returns `first` if it is free, and otherwise the next free port. */
export async function findFreePortFrom(first: number, listen = '127.0.0.1'): Promise<number> {
  for (let port = first; port <= maxTcpPort; port++) if (await isFreePort(port, listen)) return port;
  const [free = 0] = await findFreePorts(1);
  return free;
}

export async function isFreePort(port: number, listen = '127.0.0.1'): Promise<boolean> {
  try {
    return (await probePort(port, listen)) === 'free';
  } catch (error) {
    if (errorCode(error) !== 'EADDRNOTAVAIL') throw error;
    throw new Failure(`This machine does not have the address ${listen} of --listen.`, { cause: error });
  }
}

function acceptsConnection(port: number, host: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: connectTimeoutMs });
    const finish = (accepted: boolean): void => {
      socket.destroy();
      resolve(accepted);
    };
    socket.once('connect', () => finish(true));
    socket.once('timeout', () => finish(false));
    socket.once('error', () => finish(false));
  });
}

function tryToBind(port: number, host = '127.0.0.1'): Promise<PortState> {
  return new Promise((resolve, reject) => {
    const server = createServer();
    server.once('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'EADDRINUSE') resolve('in-use');
      else if (error.code === 'EACCES') resolve('forbidden');
      else reject(error);
    });
    server.listen({ host, port, exclusive: true }, () => server.close(() => resolve('free')));
  });
}

/** Ports that this process has probed. A port looks free until its server has started, so it must not be offered twice. */
const probedPorts = new Set<number>();

/** Free ports of the loopback interface. A process gets a port again only after it has used up the range. */
export async function findFreePorts(count: number, taken: readonly number[] = []): Promise<number[]> {
  const found = await findUnprobedPorts(count, taken);
  if (found.length === count) return found;
  probedPorts.clear();
  found.push(...(await findUnprobedPorts(count - found.length, [...taken, ...found])));
  if (found.length === count) return found;
  const { minPort, maxPort } = portRange();
  throw new Error(`there are not ${count} free ports from ${minPort} to ${maxPort}`);
}

/** Up to `count` free ports. The search begins at random, so that simultaneous processes seldom collide. */
async function findUnprobedPorts(count: number, taken: readonly number[]): Promise<number[]> {
  const { minPort, maxPort } = portRange();
  const span = maxPort - minPort + 1;
  const first = Math.floor(Math.random() * span);
  // These ports are reached as 127.0.0.1, which Linux never lets two programs share.
  const probe = process.platform === 'linux' ? tryToBind : probePort;
  const found: number[] = [];
  for (let offset = 0; offset < span && found.length < count; offset++) {
    const port = minPort + ((first + offset) % span);
    if (taken.includes(port) || probedPorts.has(port)) continue;
    probedPorts.add(port);
    if ((await probe(port)) === 'free') found.push(port);
  }
  return found;
}

/** Throws a Failure if `port` cannot be used. `asked` is the value of --port, from which the shop's ports are counted. */
export async function refuseTakenPort(port: number, asked: number): Promise<void> {
  if (port > maxTcpPort) throw new Failure(`The instances need ports up to ${port}. Choose a lower --port.`);
  const state = await probePort(port);
  if (state === 'in-use') {
    const copies = port === asked ? '' : ' Each instance has its own port, counted from --port.';
    throw new Failure(
      `Cannot start the shop: port ${port} is in use.${copies} Choose another with --port, for example --port ${port + 1}.`,
    );
  }
  if (state === 'forbidden') {
    throw new Failure(`Port ${port} requires root. Choose a --port of 1024 or higher.`);
  }
}
