import { Socket } from 'node:net';

/**
 * Loaded before a service or a store member of a shop with network faults. It leads the connections of this process through
 * its own proxies, as a rule of a firewall would. So the process keeps the real addresses, also those that it learns at run time.
 */
const proxyPorts = JSON.parse(process.env['TRISTATE_PROXY_PORTS'] ?? '{}') as Record<string, number>;

function redirect(port: unknown, host: unknown): unknown {
  return host === '127.0.0.1' ? (proxyPorts[String(port)] ?? port) : port;
}

const connect = Reflect.get(Socket.prototype, 'connect') as (...values: unknown[]) => Socket;

Socket.prototype.connect = function (this: Socket, ...values: unknown[]): Socket {
  // net.connect() passes its arguments as one list.
  const given: unknown[] = Array.isArray(values[0]) ? values[0] : values;
  const [first, second] = given;
  if (typeof first === 'object' && first !== null) {
    const { port, host } = first as { port?: unknown; host?: unknown };
    given[0] = { ...first, port: redirect(port, host) };
  } else given[0] = redirect(first, second);
  return connect.apply(this, values);
};
