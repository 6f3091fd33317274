import { isIP } from 'node:net';
import { checkServerIdentity } from 'node:tls';
import { credentials, type ChannelCredentials, type ChannelOptions } from '@grpc/grpc-js';

/** Prefix in a store that one shop has to itself, and of all shops of version 0.1. */
export const defaultKeyPrefix = '/tristate/';

const defaultPort = 2379;

export interface StoreAccess {
  /** http://HOST:PORT or https://HOST:PORT of the members. The default port is 2379. */
  readonly urls: readonly string[];
  /** `root` by default. */
  readonly user?: string | undefined;
  /** Undefined for a store without authentication. */
  readonly password: string | undefined;
  /** Beginning of this shop's keys, which ends with a slash. Shops that share an etcd need different ones. */
  readonly prefix?: string | undefined;
  /** In PEM format. Without `ca`, Node's public authorities are trusted. `certificate` and `key` are the client's. */
  readonly tls?: Readonly<Partial<Record<'ca' | 'certificate' | 'key', Buffer | undefined>>>;
}

interface MemberChannel {
  readonly address: string;
  readonly security: ChannelCredentials;
  readonly options: ChannelOptions;
}

/** How grpc-js reaches the member with this URL. */
export function channelOf(url: string, tls: StoreAccess['tls'] = {}): MemberChannel {
  // With its real scheme, URL would drop the ports 80 and 443.
  const { hostname, port } = new URL(url.replace(/^(\w+:\/\/)?/, 'member://'));
  const address = `${hostname}:${port === '' ? defaultPort : port}`;
  if (!/^https:/i.test(url)) return { address, security: credentials.createInsecure(), options: {} };
  const host = hostname.replace(/^\[|\]$/g, '');
  const security = credentials.createSsl(tls.ca, tls.key, tls.certificate, {
    checkServerIdentity: (_name, certificate) => checkServerIdentity(host, certificate),
  });
  // grpc-js always sends a server name, which must not be an IP address (RFC 6066, section 3).
  return { address, security, options: isIP(host) === 0 ? {} : { 'grpc.ssl_target_name_override': 'etcd' } };
}
