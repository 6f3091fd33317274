import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { root } from '../../system/chart/tools.js';
import { run } from '../containers/run.js';
import type { NewUser } from './new-user.js';

export interface Installation {
  readonly folder: string;
  /** The link that npm has made. */
  readonly program: string;
}

/** The ways to install Tristate outside its checkout. */
export const ways = {
  tarball: (user: NewUser) => installLocally(user, pack(user)),
  global: (user: NewUser) => installGlobally(user, pack(user)),
  // npm 12 refuses git without this option, and earlier versions accept it.
  git: (user: NewUser) => installLocally(user, '--allow-git=all', clone(user)),
};

export type Way = keyof typeof ways;

export function pack(user: NewUser): string {
  const name = run('npm', ['pack', root, '--silent', '--pack-destination', user.home]).trim();
  user.takeHome();
  return path.join(user.home, name);
}

/** Git refuses to read a repository of another user, so the user gets a copy of the last commit. */
function clone(user: NewUser): string {
  const copy = path.join(user.home, 'tristate.git');
  run('git', ['clone', '--quiet', '--bare', '--depth=1', pathToFileURL(root).href, copy]);
  user.takeHome();
  return `git+${pathToFileURL(copy).href}`;
}

function installLocally(user: NewUser, ...args: string[]): Installation {
  user.run('npm', 'install', '--prefix', '.', ...args);
  const modules = path.join(user.folder, 'node_modules');
  return { folder: path.join(modules, 'tristate-shop'), program: path.join(modules, '.bin/tristate') };
}

function installGlobally(user: NewUser, source: string): Installation {
  user.run('npm', 'install', '--global', source);
  return {
    folder: path.join(user.prefix, 'lib/node_modules/tristate-shop'),
    program: path.join(user.prefix, 'bin/tristate'),
  };
}
