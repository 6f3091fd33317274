import { once } from 'node:events';
import { connect, isIP } from 'node:net';
import { connect as connectTls, createSecureContext, type ConnectionOptions } from 'node:tls';
import { Failure } from '#client/failure.js';
import { describeError } from '#client/front-door-client.js';
import { parseHttpUrl } from '#input/http-url.js';
import type { LoadPlan } from './load-plan.js';

export interface LoadTarget {
  readonly url: URL;
  readonly host: string;
  readonly port: number;
  readonly isLoopback: boolean;
}

const connectTimeoutMs = 10_000;

/**
 * Parses the address of the target. For another machine, the user must confirm the permission of its owner.
 */
export function requireTarget(text: string, ownsIt: boolean): LoadTarget {
  const url = parseHttpUrl(text);
  if (url === undefined) throw new Failure(`${text} is not an http:// or https:// address.`);
  const named = url.hostname.replace(/^\[|\]$/g, '');
  // A server prints the address at which it listens, and a connection to that address stays on this machine.
  const host = ['localhost', '0.0.0.0'].includes(named) ? '127.0.0.1' : named === '::' ? '::1' : named;
  const isLoopback = (isIP(host) === 4 && host.startsWith('127.')) || host === '::1';
  if (!isLoopback && !ownsIt) {
    throw new Failure(
      `${named} is another machine. Load without the consent of its owner is an attack. If the target is yours, or its owner ` +
        'has agreed, add --i-own-this-target.',
    );
  }
  return { url, host, port: Number(url.port || (url.protocol === 'https:' ? 443 : 80)), isLoopback };
}

/**
 * Checks that the target accepts a connection, and returns its part of a plan. A server at `localhost` may listen on
 * either IPv4 or IPv6. The certificate of a server on this machine is not verified, because nobody is in between.
 */
export async function reachTarget(
  { url, host, port, isLoopback }: LoadTarget,
  { option = '--url', isInsecure = false } = {},
): Promise<Pick<LoadPlan, 'host' | 'hostName' | 'port' | 'tls'>> {
  const isLocalhost = url.hostname === 'localhost';
  let reason: string | undefined;
  for (const address of isLocalhost ? [host, '::1'] : [host]) {
    const target = {
      host: address,
      port,
      ...(isLocalhost && { hostName: url.hostname }),
      ...(url.protocol === 'https:' && { tls: { verifies: !isLoopback && !isInsecure } }),
    };
    const [options, tls] = [{ host: address, port, timeout: connectTimeoutMs }, tlsOptionsOf(target)];
    const socket = tls === undefined ? connect(options) : connectTls({ ...options, ...tls });
    socket.once('timeout', () => socket.destroy(new Error('the connection timed out')));
    try {
      await once(socket, tls === undefined ? 'connect' : 'secureConnect');
      return target;
    } catch (error) {
      const { code = '', reason: tlsReason } = error as { code?: string; reason?: string };
      if (/CERT|UNABLE_TO_VERIFY/.test(code) && target.tls?.verifies === true)
        throw new Failure(
          `The certificate of ${url.origin} is not trusted (${code}). Name its authority's file in NODE_EXTRA_CA_CERTS, or add --insecure.`,
        );
      if (code.startsWith('ERR_SSL_')) reason ??= `the TLS handshake failed (${tlsReason ?? code})`;
      reason ??= describeError(error);
    } finally {
      socket.destroy();
    }
  }
  throw new Failure(
    `Cannot reach ${url.origin}: ${reason}. Check that the server runs, and the port of ${option}.`,
  );
}

export function tlsOptionsOf({
  host,
  hostName = host,
  tls,
}: Pick<LoadPlan, 'host' | 'hostName' | 'tls'>): ConnectionOptions | undefined {
  if (tls === undefined) return undefined;
  // One context serves all connections, because a context takes milliseconds to create.
  const options = { rejectUnauthorized: tls.verifies, secureContext: createSecureContext() };
  return isIP(hostName) === 0 ? { ...options, servername: hostName } : options;
}

/**
 * Writes a typed path as the target of a request (RFC 9112, section 3.2.1): without its fragment, and with every
 * character encoded that a URL may not contain. What is encoded already stays as it is.
 */
export function toRequestTarget(path: string): string {
  if (/^https?:\/\//i.test(path))
    throw new Failure(`"${path}" is not a path: name the server with --url, and only the path with --get.`);
  const encoded = encodeURI(path.replace(/#.*/s, '')).replace(/%25(?=[\da-f]{2})/gi, '%');
  return encoded.startsWith('/') ? encoded : `/${encoded}`;
}
