import { Command, InvalidArgumentError } from 'commander';
import { parseDuration } from '#input/duration.js';
import { plainName } from '#input/names.js';
import { toHalfWidth } from '#input/half-width.js';
import { readTextFile } from '#input/text-file.js';

export interface Address {
  readonly host: string;
  readonly port: number;
}

/** How a member of the store is started. */
export interface StoreOptions {
  readonly name: string;
  /** Folder of the log and the snapshots. */
  readonly data: string;
  readonly client: Address;
  readonly peer: Address;
  /** HOST:PORT for clients, if it differs from `client`. */
  readonly advertiseClient: string;
  /** HOST:PORT of each member for the others, by name. */
  readonly members: ReadonlyMap<string, string>;
  readonly password: string | undefined;
  /** The other members must know it too. */
  readonly peerSecret: string | undefined;
  readonly maxMb: number;
  readonly keepRevisions: number | undefined;
  readonly electionMs: number;
  readonly logLevel: string;
}

interface ParsedOptions extends Omit<StoreOptions, 'password' | 'peerSecret' | 'advertiseClient'> {
  readonly passwordFile?: string;
  readonly peerSecretFile?: string;
  readonly advertiseClient?: string;
}

/** @throws Error or CommanderError for wrong options */
export function readStoreOptions(args: readonly string[]): StoreOptions {
  const program = new Command('tristate store run')
    .description("Runs one member of the replicated store in the foreground. etcd's clients can use it.")
    .requiredOption('--name <name>', 'name of this member', name)
    .requiredOption('--data <folder>', 'folder of the log and the snapshots; each member needs its own')
    .requiredOption('--client <host:port>', 'listen here for clients', address)
    .requiredOption('--peer <host:port>', 'listen here for the other members', address)
    .requiredOption('--members <list>', 'all members, this one too: n0=HOST:PORT,n1=HOST:PORT', members)
    .option('--advertise-client <host:port>', 'address for clients, if it differs from --client')
    .option('--password-file <file>', 'clients must log in as `root` with this password')
    .option(
      '--peer-secret-file <file>',
      'refuse other members that do not know this secret; default: that of --password-file',
    )
    .option('--max-mb <number>', 'refuse writes when keys and history need more memory', wholeNumber, 128)
    .option('--keep-revisions <number>', 'compact older revisions automatically', wholeNumber)
    .option('--election-ms <number>', 'time without a leader before an election', milliseconds, 300)
    .option('--log-level <level>', 'fatal, error, warn, info, debug or trace', plainName, 'info')
    .addHelpText(
      'after',
      '\nExample: tristate store run --name n0 --data /tmp/n0 --client 127.0.0.1:2379 \\\n  --peer 127.0.0.1:2380 --members n0=127.0.0.1:2380',
    )
    .parse(args, { from: 'user' });
  const {
    passwordFile,
    peerSecretFile = passwordFile,
    advertiseClient,
    ...options
  } = program.opts<ParsedOptions>();
  if (!options.members.has(options.name))
    program.error(`error: --members does not contain ${options.name}, the name of this member`);
  const { host, port } = options.client;
  return {
    ...options,
    advertiseClient: advertiseClient ?? `${host}:${port}`,
    password: readSecret(passwordFile),
    peerSecret: readSecret(peerSecretFile),
  };
}

function name(text: string): string {
  if (!/^[\w.-]{1,63}$/.test(text)) throw new InvalidArgumentError('use letters, digits, dots and hyphens.');
  return text;
}

function address(text: string): Address {
  const [, host, port] = /^([^:\s]+):(\d{1,5})$/.exec(text) ?? [];
  if (host === undefined || Number(port) > 65_535) throw new InvalidArgumentError('it must be HOST:PORT.');
  return { host, port: Number(port) };
}

function members(text: string): Map<string, string> {
  const found = new Map<string, string>();
  for (const part of text.split(',')) {
    const [, member, at] = /^([\w.-]{1,63})=([^:\s=]+:\d{1,5})$/.exec(part) ?? [];
    if (member === undefined || at === undefined)
      throw new InvalidArgumentError(`"${part}" is not NAME=HOST:PORT.`);
    if (found.has(member)) throw new InvalidArgumentError(`two members have the name ${member}.`);
    if ([...found.values()].includes(at))
      throw new InvalidArgumentError(`two members have the address ${at}.`);
    found.set(member, at);
  }
  return found;
}

function wholeNumber(typed: string): number {
  const text = toHalfWidth(typed);
  if (!/^[1-9]\d{0,8}$/.test(text)) throw new InvalidArgumentError('it must be a positive whole number.');
  return Number(text);
}

function milliseconds(text: string): number {
  const ms = parseDuration(text);
  if (ms === undefined) throw new InvalidArgumentError('it must be a duration such as 300ms or 1s.');
  return wholeNumber(String(ms));
}

function readSecret(path: string | undefined): string | undefined {
  if (path === undefined) return undefined;
  const secret = readTextFile(path).trim();
  if (secret === '') throw new Error(`${path} is empty`);
  return secret;
}
