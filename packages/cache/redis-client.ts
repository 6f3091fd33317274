import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import type { ConnectionOptions } from 'node:tls';
import { Redis, type RedisOptions } from 'ioredis';
import { scripts, type Scripts } from './scripts.js';

export interface RedisConfig {
  /** With Sentinels, its host is the name under which they know the primary. */
  readonly url: string;
  /** HOST:PORT of each Sentinel. */
  readonly sentinels?: readonly string[] | undefined;
  /** Read for each connection, so that a new password needs no restart. */
  readonly passwordFile?: string | undefined;
  /** Certificate of the authority that has signed that of the server; a public one by default. */
  readonly caFile?: string | undefined;
}

export type ScriptedRedis = Redis & Scripts;

const connectTimeoutMs = 1_000;
const maxReconnectMs = 1_000;
const listenerOptions = {
  protocol: 2,
  lazyConnect: true,
  retryStrategy: () => null,
  sentinelRetryStrategy: () => null,
} as const;

/** A client with the cache's scripts, which reconnects without end unless it is a listener. */
export function newScriptedRedis(
  config: RedisConfig,
  commandTimeout: number,
  role: 'commands' | 'listener' = 'commands',
): ScriptedRedis {
  const { passwordFile, caFile, sentinels = [] } = config;
  const url = new URL(config.url);
  const login = { username: decodeURIComponent(url.username), password: decodeURIComponent(url.password) };
  // ioredis prefers the login of a URL to its options, even if that login has no password.
  url.username = url.password = '';
  const readPassword = (): string =>
    passwordFile === undefined ? login.password : readFileSync(passwordFile, 'utf8').trim();
  const isEncrypted = caFile !== undefined || url.protocol === 'rediss:';
  const tls = isEncrypted ? { ...(caFile !== undefined && { ca: readFileSync(caFile, 'utf8') }) } : undefined;
  const prepareRetry = (attempt: number): number => {
    if (passwordFile !== undefined) redis.options.password = redis.options.sentinelPassword = readPassword();
    return Math.min(maxReconnectMs, 50 * 2 ** Math.min(attempt, 10));
  };
  const redis: Redis = new Redis(url.href, {
    commandTimeout,
    username: login.username,
    password: readPassword(),
    sentinelPassword: readPassword(),
    ...(sentinels.length > 0
      ? sentinelOptions(url, sentinels, tls)
      : tls && { tls: withServerName(tls, url) }),
    connectTimeout: connectTimeoutMs,
    // Without a connection, commands fail at once instead of queueing.
    enableOfflineQueue: false,
    maxRetriesPerRequest: 0,
    retryStrategy: prepareRetry,
    sentinelRetryStrategy: prepareRetry,
    ...(role === 'listener' && listenerOptions),
  });
  for (const [name, { lua, numberOfKeys }] of Object.entries(scripts)) {
    redis.defineCommand(name, numberOfKeys === undefined ? { lua } : { lua, numberOfKeys });
  }
  return redis as ScriptedRedis;
}

function sentinelOptions(url: URL, addresses: readonly string[], tls: ConnectionOptions | undefined) {
  return {
    name: url.hostname,
    sentinels: addresses.map((address) => {
      const colon = address.lastIndexOf(':');
      return { host: withoutBrackets(address.slice(0, colon)), port: Number(address.slice(colon + 1)) };
    }),
    sentinelCommandTimeout: connectTimeoutMs,
    // A former primary accepts writes until a Sentinel demotes it. This leaves it as soon as they announce its successor.
    failoverDetector: true,
    ...(tls && { tls, sentinelTLS: tls, enableTLSForSentinelMode: true }),
  } satisfies RedisOptions;
}

/** Removes the brackets that enclose an IPv6 address in a URL or in HOST:PORT. */
const withoutBrackets = (host: string): string => host.replace(/^\[|\]$/g, '');

/** Providers choose the database by the server name (SNI), which ioredis does not send by itself. */
function withServerName(tls: ConnectionOptions, url: URL): ConnectionOptions {
  const host = withoutBrackets(url.hostname);
  return { ...tls, ...(isIP(host) === 0 && { servername: host }) };
}
