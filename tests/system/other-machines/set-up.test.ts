// The set-up on systems that the tests do not run on. Scripts imitate their apt, sudo and browser.
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { root } from '../chart/tools.js';
import { newTempFolder } from '../../support/run/temp-folder.js';

let system = '';
const inSystem = (file: string): string => path.join(system, file);
const calls = (): string => readFileSync(inSystem('calls'), 'utf8');

/** Adds a program that records its calls. */
function addProgram(file: string, body = ''): void {
  mkdirSync(path.dirname(inSystem(file)), { recursive: true });
  const record = `echo ${path.basename(file)} "$@" >>"$DPKG_ROOT/calls"`;
  writeFileSync(inSystem(file), `#!/bin/sh\n${record}\n${body}\n`, { mode: 0o755 });
}

function run(command: string, ...args: string[]): SpawnSyncReturns<string> {
  const env = { PATH: `${inSystem('bin')}:${process.env['PATH']}`, DPKG_ROOT: system };
  return spawnSync(command, args, { cwd: root, env, encoding: 'utf8' });
}

const evaluate = (code: string): SpawnSyncReturns<string> =>
  run(process.execPath, '--input-type=module', '--eval', code);

beforeEach(() => {
  system = newTempFolder();
  mkdirSync(inSystem('usr/sbin'), { recursive: true });
  // It fails unless the policy forbids the start of servers.
  addProgram('bin/apt-get', '"$DPKG_ROOT/usr/sbin/policy-rc.d"; [ $? = 101 ]');
  addProgram('bin/update-rc.d');
  addProgram('usr/share/postgresql-common/pgdg/apt.postgresql.org.sh', 'read -r enter');
});

describe('the installation with apt', () => {
  const install = (offered: string, name = 'postgresql'): SpawnSyncReturns<string> => {
    addProgram('bin/apt-cache', `printf 'postgresql:\\n  Installed: (none)\\n  Candidate: ${offered}\\n'`);
    return run('sh', 'bootstrap/install/install-with-apt.sh', name, 'nginx');
  };

  it('takes PostgreSQL from its project on Ubuntu 22.04, and names both versions', () => {
    expect(install('14+238')).toMatchObject({
      status: 0,
      stdout: expect.stringContaining('offers PostgreSQL 14, and Tristate needs 15'),
    });
    expect(calls()).toMatch(/org\.sh\napt-get install .* postgresql-18 nginx\n/);
  });

  it('takes a version for existing data from there too', () => {
    expect(install('(none)', 'postgresql-17').status).toBe(0);
    expect(calls()).toMatch(/org\.sh\napt-get install .* postgresql-17 nginx\n/);
  });

  it('adds no repository where the system has a version that works', () => {
    expect(install('15+248').status).toBe(0);
    expect(calls()).toMatch(/apt-get install .* postgresql nginx\n/);
    expect(calls()).not.toContain('org.sh');
  });

  it("disables new servers, but not the user's older PostgreSQL", () => {
    addProgram('etc/init.d/postgresql');
    install('14+238');
    expect(calls()).toContain('update-rc.d nginx disable');
    expect(calls()).not.toContain('update-rc.d postgresql');
  });

  it('lets dpkg finish an interrupted installation first, and only then', () => {
    addProgram('bin/dpkg');
    install('15+248');
    expect(calls()).not.toContain('dpkg --configure');
    addProgram('var/lib/dpkg/updates/0001');
    install('15+248');
    expect(calls()).toContain('dpkg --configure -a\napt-get update');
  });

  it('removes its policy after a failure', () => {
    addProgram('bin/apt-get', 'exit 100');
    expect(install('16+257').status).toBe(100);
    expect(existsSync(inSystem('usr/sbin/policy-rc.d'))).toBe(false);
  });
});

describe('a sudo that needs a password', () => {
  const setUp = (hasTerminal: boolean): SpawnSyncReturns<string> => {
    addProgram('bin/sudo', '[ "$1" = -v ] && exit; grep -q "sudo -v" "$DPKG_ROOT/calls" && shift && "$@"');
    addProgram('bin/apt-get', 'cp "$0" "$DPKG_ROOT/bin/new-server"');
    return evaluate(`
      Object.defineProperty(process, 'platform', { value: 'linux' });
      process.getuid = () => 1000;
      process.stdin.isTTY = ${hasTerminal};
      const { ensureSystemParts } = await import('#bootstrap/install/system-parts.mjs');
      const { newProgress } = await import('#bootstrap/shared/progress.mjs');
      await ensureSystemParts(newProgress(), [{ program: 'new-server', apt: 'new-server' }]);`);
  };

  it('asks for it on a terminal, and installs', () => {
    expect(setUp(true)).toMatchObject({ status: 0, stdout: expect.stringContaining('✓ install new-server') });
  });

  it('does not ask without a terminal, and the user gets the command', () => {
    expect(setUp(false)).toMatchObject({
      status: 1,
      stdout: expect.stringMatching(/sudo sh .*install-with-apt.sh'? new-server/),
    });
    expect(calls()).toBe('sudo -n true\n');
  });
});

describe('a user who cannot install a server', () => {
  const setUp = (stage: number, sudo: string): SpawnSyncReturns<string> => {
    addProgram('bin/sudo', sudo);
    addProgram('bin/apt-get', 'exit 100');
    return evaluate(`
      Object.defineProperty(process, 'platform', { value: 'linux' });
      process.getuid = () => 1000;
      const { ensureSystemParts, shopParts } = await import('#bootstrap/install/system-parts.mjs');
      const { newProgress } = await import('#bootstrap/shared/progress.mjs');
      shopParts.splice(0, 3, { ...shopParts[0], find: () => undefined });
      await ensureSystemParts(newProgress(), shopParts, ${stage});`);
  };

  it.each([
    ['without sudo, at a stage that needs it', 4, 'exit 1', 1],
    ['without sudo, at an earlier stage', 3, 'exit 1', 0],
    ['after a failed installation', 4, '[ "$2" = true ]', 1],
  ])('is told of conda-forge %s', (_, stage, sudo, status) => {
    expect(setUp(stage, sudo)).toMatchObject({
      status,
      stdout: expect.stringContaining('micromamba create'),
    });
  });
});

it.each([
  ['dnf', 'sudo dnf install nginx valkey-compat-redis postgresql-server'],
  ['pacman', 'sudo pacman -S --needed nginx valkey postgresql'],
])('prints the command of %s where apt is missing', (tool, command) => {
  const { stdout } = evaluate(`
    Object.defineProperty(process, 'platform', { value: 'linux' });
    process.getuid = () => 1000;
    const { findInstaller } = await import('#bootstrap/install/installer.mjs');
    const { shopParts } = await import('#bootstrap/install/system-parts.mjs');
    console.log(findInstaller(shopParts, (name) => name === '${tool}').shown);`);
  expect(stdout.trim()).toBe(command);
});

it('does not use a PostgreSQL whose installation was interrupted', () => {
  addProgram('conda/bin/postgres', 'echo 99');
  addProgram('conda/bin/initdb');
  const findNewest = () =>
    evaluate(`
      process.env.PATH += ':' + process.env.DPKG_ROOT + '/conda/bin';
      console.log((await import('#bootstrap/install/find-postgres.mjs')).listPostgres()[0].major === 99);`)
      .stdout;
  expect(findNewest()).toBe('true\n');
  writeFileSync(inSystem('conda.unfinished'), '');
  expect(findNewest()).toBe('false\n');
});

describe('the first installation of packages', () => {
  const lock = JSON.stringify({
    packages: { '': {}, 'node_modules/a/node_modules/@b/c': { version: '1.2.3' } },
  });
  const doWork = (options = {}) => {
    const module = JSON.stringify(inSystem('bootstrap/install/packages.mjs'));
    writeFileSync(inSystem('calls'), '');
    return evaluate(
      `await (await import(${module})).findPackagesWork(${JSON.stringify(options)})?.(() => {})`,
    );
  };
  /** The imitated npm keeps the files from which it has installed. */
  const install = (check: string, options = {}) => {
    cpSync(path.join(root, 'bootstrap'), inSystem('bootstrap'), { recursive: true });
    writeFileSync(inSystem('package.json'), JSON.stringify({ devDependencies: { jest: '1', added: '1' } }));
    writeFileSync(inSystem('package-lock.json'), lock);
    const keepLock =
      'mkdir node_modules && cp package.json node_modules && cp package-lock.json node_modules/used.json';
    addProgram('bin/npm', `[ "$1" = config ] && echo http://localhost/npm && exit; ${check} && ${keepLock}`);
    expect(doWork(options).stderr).toBe('');
    expect(readFileSync(inSystem('package-lock.json'), 'utf8')).toBe(lock);
    return readFileSync(inSystem('node_modules/used.json'), 'utf8');
  };

  it("gives npm the tarball URLs of the user's registry", () => {
    expect(install('true')).toContain('http://localhost/npm/@b/c/-/c-1.2.3.tgz');
  });

  it('falls back to the plain lock file if the registry has other URLs', () => {
    expect(install('! grep -q tgz package-lock.json')).toBe(lock);
  });

  it('omits the packages of the tests for the shop, and adds them when another command needs them', () => {
    install('true', { isForShop: true });
    const { devDependencies } = JSON.parse(readFileSync(inSystem('node_modules/package.json'), 'utf8'));
    expect(devDependencies).toEqual({ added: '1' });
    addProgram('bin/npm');
    const callsOf = (options = {}) => doWork(options).stderr + calls();
    expect(callsOf({ isForShop: true })).toBe('');
    expect(callsOf()).toMatch(/^npm install --no-save /);
    expect([callsOf(), callsOf({ isForShop: true })]).toEqual(['', '']);
  });

  it('installs everything again if the addition was interrupted', () => {
    install('true', { isForShop: true });
    addProgram('bin/npm', '[ "$1" = ci ]');
    expect(doWork().status).toBe(1);
    expect(doWork().status).toBe(0);
    expect(calls()).toMatch(/^npm ci /);
  });

  it('omits no package that the shop, its tools or the examples import', () => {
    const { stdout } = evaluate(`
      import { readFileSync } from 'node:fs';
      import { listFiles } from '#bootstrap/shared/folders.mjs';
      import { CHECK_PACKAGES } from '#bootstrap/install/packages.mjs';
      const imports = new RegExp("(from |import[ (])'(" + CHECK_PACKAGES.join('|') + ")['/]");
      const sources = ['packages', 'services', 'tools', 'examples']
        .flatMap((folder) => [...listFiles(folder, '.ts'), ...listFiles(folder, '.tsx')])
        .filter((file) => !/[.-](test|spec)[.]ts$/.test(file));
      console.log(sources.filter((file) => imports.test(readFileSync(file, 'utf8'))));`);
    expect(stdout).toBe('[]\n');
  });
});

it('names pipx for Patroni, which Homebrew lacks', () => {
  const { stdout } = evaluate(`
    Object.defineProperty(process, 'platform', { value: 'darwin' });
    const { findInstaller } = await import('#bootstrap/install/installer.mjs');
    const { engineParts } = await import('#bootstrap/install/system-parts.mjs');
    console.log(findInstaller(engineParts).shown);`);
  expect(stdout.trim()).toBe(
    "brew install etcd pipx haproxy redis && pipx install 'patroni[etcd3,psycopg3]'",
  );
});

it("passes over Ubuntu's Chromium, which is a snap", () => {
  for (const name of ['chromium', 'chromium-browser']) addProgram(`bin/${name}`, 'exec /snap/bin/chromium');
  addProgram('bin/google-chrome');
  const { stdout } = evaluate("console.log((await import('#bootstrap/install/browser.mjs')).findBrowser())");
  expect(stdout.trim()).toBe(inSystem('bin/google-chrome'));
});

it('keeps LF in scripts when Git converts line ends, as on Windows', () => {
  writeFileSync(inSystem('.gitattributes'), readFileSync(path.join(root, '.gitattributes')));
  const git = (...args: string[]): unknown => run('git', '-C', system, '-c', 'core.autocrlf=true', ...args);
  git('init');
  git('add', '.');
  git('checkout-index', '--all', '--prefix=windows/');
  expect(readFileSync(inSystem('windows/bin/apt-get'), 'utf8')).not.toContain('\r');
});

it('keeps the state of a checkout in .tristate, as earlier releases did', () => {
  const { stdout } = evaluate(
    "console.log((await import('#bootstrap/shared/user-folders.mjs')).stateFolder)",
  );
  expect(stdout.trim()).toBe(path.join(root, '.tristate'));
});
