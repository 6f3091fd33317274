// Chooses how this system installs programs: with apt, with Homebrew, or by the user's hand.
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

import { MIN_MAJOR } from './find-postgres.mjs';
import { findProgram } from './find-program.mjs';
import { root } from '../shared/folders.mjs';
import { runCommand } from '../shared/run-command.mjs';
import { shellWord } from '../shared/shell-word.mjs';
import { serversFolder } from '../shared/user-folders.mjs';

/**
 * @typedef {object} Installer
 * @property {string} shown the command, as a user would type it
 * @property {string} [note] what the command does besides installing
 * @property {() => boolean} authorize obtains the right to install, which may ask for a password
 * @property {(report: (text: string) => void) => Promise<unknown>} [run] absent if the user has to run the command
 */

const APT_SCRIPT = join(root, 'bootstrap/install/install-with-apt.sh');
const PROXY_VARIABLES = ['http_proxy', 'https_proxy', 'no_proxy'];

/**
 * @param {readonly import('./system-parts.mjs').SystemPart[]} parts
 * @param {(program: string) => unknown} has whether this system has a package tool
 * @returns {Installer}
 */
export function findInstaller(parts, has = findProgram) {
  const isLinux = process.platform === 'linux';
  if (isLinux && has('apt-get')) return aptInstaller(parts.flatMap(({ apt }) => apt.split(' ')));
  const command = isLinux ? findManualCommand(parts, has) : undefined;
  if (command) return { shown: command, authorize: () => false };
  const formulas = [...new Set(parts.map(({ brew }) => brew))];
  const pipxCommands = parts.flatMap(({ pipx }) => (pipx ? [`pipx install ${shellWord(pipx)}`] : []));
  const shown = [`brew install ${formulas.join(' ')}`, ...pipxCommands].join(' && ');
  const brew = findProgram('brew');
  if (brew && pipxCommands.length > 0)
    return { shown, note: '`pipx ensurepath` puts its programs on the PATH.', authorize: () => false };
  if (brew) return { shown, authorize: () => true, run: () => runCommand(brew, ['install', ...formulas]) };
  const note = "This needs Homebrew (https://brew.sh). Your system's own packages work too.";
  return { shown, note, authorize: () => false };
}

/** The shop's servers from conda-forge, which needs neither root nor Homebrew. The shop looks for them in that folder. */
export const withoutRoot = {
  note: 'Without root or Homebrew, get the servers from conda-forge with micromamba (https://mamba.readthedocs.io), a single file that needs no root.',
  command: `micromamba create --yes --override-channels --channel conda-forge --prefix ${shellWord(serversFolder)} nginx redis-server postgresql=18`,
};

/** Package tools of Fedora and Arch Linux, whose command the user runs. */
const MANUAL_COMMANDS = { dnf: 'dnf install', pacman: 'pacman -S --needed' };

/**
 * @param {readonly import('./system-parts.mjs').SystemPart[]} parts
 * @param {(program: string) => unknown} has
 * @returns {string | undefined} undefined unless one of these tools has packages for all parts
 */
function findManualCommand(parts, has) {
  const tool = Object.keys(MANUAL_COMMANDS).find((name) => has(name));
  const packages = parts.map((part) => part[tool]);
  if (tool === undefined || packages.includes(undefined)) return undefined;
  return `${process.getuid() === 0 ? '' : 'sudo '}${MANUAL_COMMANDS[tool]} ${packages.join(' ')}`;
}

/**
 * @param {string[]} packages
 * @returns {Installer}
 */
function aptInstaller(packages) {
  const isRoot = process.getuid() === 0;
  const script = ['sh', APT_SCRIPT, ...packages];
  // sudo removes these from the environment, and apt needs them behind a proxy.
  const proxies = PROXY_VARIABLES.filter((name) => process.env[name]);
  const kept = proxies.length > 0 ? [`--preserve-env=${proxies.join(',')}`] : [];
  const [command, ...args] = isRoot ? script : ['sudo', '-n', ...kept, ...script];
  const repository = packages.includes('postgresql')
    ? ` If apt offers no PostgreSQL ${MIN_MAJOR} or newer, it adds the repository of the PostgreSQL project (PGDG).`
    : '';
  return {
    shown: (isRoot ? script : ['sudo', ...kept, ...script]).map(shellWord).join(' '),
    note: `This runs apt-get install, and starts no server.${repository}`,
    authorize: () => isRoot || authorizeSudo(),
    run: (report) => runCommand(command, args, { onOutput: (text) => report(lastLine(text)) }),
  };
}

/**
 * Lets sudo ask for a password, but only where a person can answer.
 * @returns {boolean}
 */
function authorizeSudo() {
  const isFree = () => spawnSync('sudo', ['-n', 'true'], { stdio: 'ignore' }).status === 0;
  if (isFree()) return true;
  return (
    process.stdin.isTTY === true && spawnSync('sudo', ['-v'], { stdio: 'inherit' }).status === 0 && isFree()
  );
}

/** @param {string} text */
function lastLine(text) {
  return text.trim().split('\n').at(-1).slice(0, 60);
}
