import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';

import { programsFolder, serversFolder } from '../shared/user-folders.mjs';

/** Folders with one installation of PostgreSQL for each major version, which systems keep out of the PATH. */
const VERSION_FOLDERS = [
  '/usr/lib/postgresql',
  '/opt/homebrew/opt',
  '/usr/local/opt',
  '/Applications/Postgres.app/Contents/Versions',
  ...(process.env.HOMEBREW_PREFIX ? [join(process.env.HOMEBREW_PREFIX, 'opt')] : []),
];

/** The shop's own installation. For root it is where PostgreSQL's user can read it, wherever this checkout is. */
export const OWN_POSTGRES =
  process.getuid?.() === 0 ? '/opt/tristate/postgresql' : join(programsFolder, 'postgresql');

/** A file with this suffix lies beside an installation that has begun and not ended. */
export const UNFINISHED_SUFFIX = '.unfinished';

/** Oldest major version with which the shop is tested. */
export const MIN_MAJOR = 15;

/** The PostgreSQL servers of this machine, the newest first. */
export function listPostgres() {
  return listAllPostgres().filter(({ major }) => major >= MIN_MAJOR);
}

/** @returns {string} why `listPostgres` is empty, with the found and the needed version */
export function explainMissingPostgres() {
  const found = listAllPostgres()[0]?.major;
  return `PostgreSQL ${MIN_MAJOR} or newer is missing${found ? `: this machine has only ${found}` : ''}.`;
}

function listAllPostgres() {
  // Versions that the user has added for existing data are beside the shop's own installation.
  const folders = [
    OWN_POSTGRES,
    serversFolder,
    ...listFolders(dirname(OWN_POSTGRES)),
    ...searchPath(),
    ...VERSION_FOLDERS.flatMap(listFolders),
  ];
  return [...new Set(folders)]
    .filter((folder) => !existsSync(folder + UNFINISHED_SUFFIX))
    .filter((folder) => ['postgres', 'initdb'].every((name) => existsSync(join(folder, 'bin', name))))
    .map((folder) => ({ folder, major: majorOf(folder) }))
    .sort((left, right) => right.major - left.major);
}

/** A PATH may contain links to the programs. Their installation has the libraries beside them. */
function searchPath() {
  return (process.env.PATH ?? '')
    .split(delimiter)
    .map((folder) => join(folder, 'postgres'))
    .filter((program) => existsSync(program))
    .map((program) => dirname(dirname(realpathSync(program))));
}

function listFolders(parent) {
  if (!existsSync(parent)) return [];
  return readdirSync(parent)
    .filter((name) => /^(\d+$|postgresql)/.test(name) && existsSync(join(parent, name)))
    .map((name) => realpathSync(join(parent, name)));
}

const majors = new Map();

/** Asks each installation once. */
function majorOf(folder) {
  if (!majors.has(folder)) majors.set(folder, readMajor(folder));
  return majors.get(folder);
}

function readMajor(folder) {
  try {
    const text = execFileSync(join(folder, 'bin/postgres'), ['--version'], { encoding: 'utf8' });
    return Number(/\d+/.exec(text)?.[0]);
  } catch {
    return 0;
  }
}
