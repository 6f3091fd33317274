import { fullWeight, type FrontDoorStrategy } from '#protocols/balancing/strategy.js';
import { shareOf, type Target } from '#protocols/balancing/target.js';
import { zoneSize } from './zone-size.js';

/** One instance of a service in nginx's configuration. */
export interface UpstreamServer extends Target {
  /**
   * The instance stays in the list without requests. So the hash strategies keep the clients of all others in
   * place.
   */
  readonly down?: boolean;
  /** The instance reports an overload. */
  readonly overloaded?: boolean;
}

export interface UpstreamOptions {
  readonly strategy: FrontDoorStrategy;
  /** Idle connections of each worker to the service. */
  readonly keepAlive: number;
  /**
   * Whether nginx stops using a failed instance for a moment. False where the control plane detects crashes:
   * nginx counts a slow response as a failure, so it can exclude all instances at once. With these checks, a service
   * therefore needs a second upstream that excludes no instance (see fallback.ts).
   */
  readonly passiveChecks: boolean;
  /** Instances of another service that can answer too. They get requests only while no instance of this one responds. */
  readonly backups?: readonly UpstreamServer[];
  /** Requests in flight at each instance. Absent: no limit. */
  readonly maxConnections?: number;
}

/** Pause after a failure. It is short, since the launcher restarts an instance within a second. */
const failTimeoutSeconds = 1;

/**
 * nginx creates 160 points on the ring for each unit of weight. 10 units are precise enough; 100 would waste
 * memory.
 */
const hashUnitsAtFullWeight = 10;

/** The group of instances for `service`. */
export function upstreamLines(
  service: string,
  servers: readonly UpstreamServer[],
  { strategy, keepAlive, passiveChecks, backups = [], maxConnections }: UpstreamOptions,
): string[] {
  const weights = weightsOf(servers, strategy);
  const method = servers.length > 1 ? methodLines(strategy) : [];
  return [
    `upstream ${service} {`,
    `  zone ${service} ${zoneSize};`,
    ...method.map((line) => `  ${line}`),
    ...servers.map(({ address, down }, index) => {
      const weight = weights[index] ?? 1;
      const options = [
        ...(weight === 1 ? [] : [`weight=${weight}`]),
        ...(passiveChecks ? ['max_fails=1', `fail_timeout=${failTimeoutSeconds}s`] : ['max_fails=0']),
        ...(maxConnections === undefined ? [] : [`max_conns=${maxConnections}`]),
        ...(down === true ? ['down'] : []),
      ];
      return `  server ${address} ${options.join(' ')};`;
    }),
    // nginx rejects `backup` under some methods, and then several instances replace each other.
    ...(method.length === 0 ? backups : []).map(({ address }) => `  server ${address} max_fails=0 backup;`),
    `  keepalive ${keepAlive};`,
    '  # Shorter than the 72 s after which a service closes an idle connection. Otherwise a request could fail.',
    '  keepalive_timeout 30s;',
    '  keepalive_requests 100000;',
    '}',
    '',
  ];
}

function methodLines(strategy: FrontDoorStrategy): string[] {
  switch (strategy) {
    case 'round-robin':
    case 'weighted':
      return [];
    case 'least-conn':
      return ['least_conn;'];
    case 'ip-hash':
      return [
        '# ip_hash of nginx uses only the first three numbers of an IPv4 address: all of 127.0.0.x would be one client.',
        'hash $binary_remote_addr;',
      ];
    case 'consistent-hash':
      return ['hash $balancing_key consistent;'];
    case 'random-two':
      return ['random two least_conn;'];
  }
}

/** For the http block: the client of a request, used by `consistent-hash`. */
export function balancingKeyLines(strategy: FrontDoorStrategy): string[] {
  if (strategy !== 'consistent-hash') return [];
  return [
    '# The payload of a token begins with {"sub":"<account>", which has 45 bytes. In base64, these are 60 characters that',
    '# are the same in every token of an account. Without a token, the address identifies the client. The token is not',
    '# verified here: an instance rejects a forged one.',
    'map $http_authorization $balancing_key {',
    String.raw`  "~^[Bb]earer [A-Za-z0-9_-]+\.(?<account_of_token>eyJzdWIiOi[A-Za-z0-9_-]{50})" $account_of_token;`,
    '  default $remote_addr;',
    '}',
    '',
  ];
}

/**
 * The weights as small integers. Under the hash strategies, each weight is independent of the others.
 * Otherwise a change of one instance would move clients of the rest.
 */
function weightsOf(servers: readonly UpstreamServer[], strategy: FrontDoorStrategy): number[] {
  const shares = servers.map((server) => Math.max(1, Math.round(shareOf(server, strategy))));
  if (strategy === 'ip-hash' || strategy === 'consistent-hash') {
    return shares.map((share) => Math.max(1, Math.round((share * hashUnitsAtFullWeight) / fullWeight)));
  }
  const unit = shares.reduce(greatestCommonDivisor, 0);
  return shares.map((share) => share / unit);
}

function greatestCommonDivisor(left: number, right: number): number {
  return right === 0 ? left : greatestCommonDivisor(right, left % right);
}
