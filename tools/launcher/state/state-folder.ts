import { createHash, randomBytes, randomUUID } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  rmSync,
  rmdirSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join, resolve } from 'node:path';

import { shellWord } from '#bootstrap/shared/shell-word.mjs';
import { stateFolder } from '#bootstrap/shared/user-folders.mjs';
import { Failure } from '#client/failure.js';
import { findProblemOfNewFolder, findWriteProblem } from './folder-problem.js';
import { claimOf } from './outside-data.js';
import {
  isSameFile,
  readIdentity,
  readJson,
  readJsonIfAllowed,
  updateIdentity,
  writeFileDurably,
  writeJson,
  type Identity,
} from './state-files.js';
import { keyFiles, keyFilesOf, publicKeyOf, signingKeyOf, type KeyLayout } from '#contract/key-files.js';
import { serviceNames } from '#contract/service-names.js';

export { readJson, writeJson };

export const defaultStateFolder = stateFolder;

/** Option that selects this folder in a command; empty for the default folder. */
export function stateArgument(path: string): string {
  if (path === defaultStateFolder) return '';
  return ` --state ${shellWord(path)}`;
}

/** Folder with all persistent data of a shop on this machine. */
export interface StateFolder {
  readonly path: string;
  /** Id, generated at the first start of the folder or of a copy. Every process of the shop has it in its environment. */
  readonly id: string;
  readonly secretsFolder: string;
  readonly logsFolder: string;
  /** Events of the labs that the console has started. */
  readonly runsFolder: string;
  readonly adminTokenPath: string;
  /** Record of the shared database cluster, which the database failover writes. `recordPathOf` finds the others. */
  readonly clusterRecordPath: string;
}

const ownEntries = [
  ...['logs', 'runs', 'secrets', 'admin-token', 'run.json', 'cluster.json', 'lab.json'],
  ...['restore.json', 'identity.json'],
];

/**
 * Creates the folder with its secrets at the first start, and reads it afterwards.
 * @param added services that need keys besides the built-in ones. They keep them in later runs.
 */
export function openStateFolder(path: string, added: readonly string[] = []): StateFolder {
  const existing = findStateFolder(path);
  const problem = existing && findWriteProblem(path);
  if (problem !== undefined)
    throw new Failure(`${problem} Make it writable, or choose another folder with --state.`);
  const folder = existing ? separateFromOriginal(existing) : describeFolder(path, createIdentity(path));
  mkdirSync(folder.logsFolder, { recursive: true });
  mkdirSync(folder.runsFolder, { recursive: true });
  mkdirSync(folder.secretsFolder, { recursive: true, mode: 0o700 });
  const layout = makeUserKeys(folder.secretsFolder);
  writeDerived(
    join(folder.secretsFolder, 'admin-token-hash'),
    sha256(readOrMakeSecret(folder.adminTokenPath)),
  );
  // Services find all their secrets in one folder, and users find the admin token at the top.
  linkSecret('../admin-token', join(folder.secretsFolder, 'admin-token'));
  makeServiceSecrets(folder.secretsFolder, layout, added);
  return folder;
}

/** Gives a copy an id of its own, so that it shares no keys with its original in an external etcd. */
function separateFromOriginal(state: StateFolder): StateFolder {
  const { path, id } = state;
  const former = readIdentity(path)?.path ?? path;
  const isCopy = !isSameFile(former, path) && readIdentity(former)?.id === id;
  if (!isCopy || dataFolderOf(state) !== insideDataFolderOf(state)) return state;
  const copy = describeFolder(path, randomUUID());
  updateIdentity(path, { id: copy.id, path });
  return copy;
}

/** A folder that has only `token-key` keeps sharing it, so that its tokens and sessions stay valid. */
function makeUserKeys(secretsFolder: string): KeyLayout {
  const tokenKeyPath = join(secretsFolder, 'token-key');
  const sessionKeyPath = join(secretsFolder, 'session-key');
  const isShared = existsSync(tokenKeyPath) && !existsSync(sessionKeyPath);
  if (!isShared) readOrMakeSecret(sessionKeyPath);
  const tokenKey = readOrMakeSecret(tokenKeyPath);
  if (isShared) return 'shared';
  writeDerived(join(secretsFolder, 'token-public-key'), publicKeyOf(signingKeyOf(tokenKey)));
  return 'separate';
}

/** Leaves an unchanged file alone, since a starting service may be reading it. */
function writeDerived(path: string, text: string): void {
  if (!existsSync(path) || readFileSync(path, 'utf8') !== text) writeFileSync(path, text, { mode: 0o600 });
}

/** Folder of a service with its own key, and the hashes by which it authenticates callers. */
function makeServiceSecrets(secretsFolder: string, layout: KeyLayout, added: readonly string[]): void {
  const earlier = readdirSync(secretsFolder).filter((name) =>
    existsSync(join(secretsFolder, name, 'service-key')),
  );
  const services = new Set([...serviceNames, ...added, ...earlier]);
  const callers = [...services].map((service) => {
    const folder = join(secretsFolder, service);
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    for (const name of keyFiles) {
      if (keyFilesOf(service, layout).includes(name)) linkSecret(`../${name}`, join(folder, name));
      else rmSync(join(folder, name), { force: true });
    }
    return [service, sha256(readOrMakeSecret(join(folder, 'service-key')))];
  });
  for (const service of services)
    writeJson(join(secretsFolder, service, 'callers.json'), Object.fromEntries(callers), 0o600);
  // File of earlier versions, in which all services had the same key.
  rmSync(join(secretsFolder, 'service-key'), { force: true });
}

function linkSecret(target: string, path: string): void {
  if (!existsSync(path)) symlinkSync(target, path);
}

function sha256(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}

/** Folder of a shop that was started before, or undefined. */
export function findStateFolder(path: string): StateFolder | undefined {
  const identity = readIdentity(path);
  return identity && describeFolder(path, identity.id);
}

/** Whether the folder is still at its path, and can be read. */
export function isInPlace({ path, id }: StateFolder): boolean {
  return (readJsonIfAllowed(join(path, 'identity.json')) as Identity | null | undefined)?.id === id;
}

export function describeFolder(given: string, id: string): StateFolder {
  const path = resolve(given);
  return {
    path,
    id,
    secretsFolder: join(path, 'secrets'),
    logsFolder: join(path, 'logs'),
    runsFolder: join(path, 'runs'),
    adminTokenPath: join(path, 'admin-token'),
    clusterRecordPath: join(path, 'cluster.json'),
  };
}

function createIdentity(path: string): string {
  const problem = findProblemOfNewFolder(path);
  if (problem !== undefined) throw new Failure(`${problem} Choose an empty or a new folder with --state.`);
  mkdirSync(path, { recursive: true });
  const id = randomUUID();
  updateIdentity(path, { id });
  return id;
}

export function insideDataFolderOf(state: StateFolder): string {
  return join(state.path, 'data');
}

/** Folder of the data, by default inside the state folder. For a copy, it is never the data of the original. */
export function dataFolderOf(state: StateFolder): string {
  const outside = readIdentity(state.path)?.dataFolder;
  const isUsable = outside !== undefined && existsSync(outside) && claimOf(state.path, outside) !== 'copy';
  return isUsable ? outside : insideDataFolderOf(state);
}

export function recordDataFolder(state: StateFolder, dataFolder: string | undefined): void {
  updateIdentity(state.path, { dataFolder });
}

/** Random secret, generated at the first start and readable only by its owner. */
export function readOrMakeSecret(path: string): string {
  if (!existsSync(path)) {
    writeFileDurably(path, `${randomBytes(32).toString('hex')}\n`, 0o600);
  }
  return readFileSync(path, 'utf8').trim();
}

/** Deletes the shop's files that remain in the state folder after `deleteData`, and then the folder if it is empty. */
export function deleteStateFolder(state: StateFolder): void {
  const records = readdirSync(state.path).filter(
    (name) => /^cluster-.+\.json$/.test(name) && isRecord(state, name),
  );
  for (const entry of [...ownEntries, ...records])
    rmSync(join(state.path, entry), { recursive: true, force: true });
  if (readdirSync(state.path).length === 0) rmdirSync(state.path);
}

/** The user may have put a file with a similar name into the folder. */
function isRecord(state: StateFolder, name: string): boolean {
  const content = readJson(join(state.path, name));
  return typeof content === 'object' && content !== null && 'cloneOrders' in content;
}
