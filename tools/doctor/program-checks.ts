import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';

import { explainMissingPostgres, listPostgres } from '#bootstrap/install/find-postgres.mjs';
import { findProgram } from '#bootstrap/install/find-program.mjs';
import { findInstaller, withoutRoot } from '#bootstrap/install/installer.mjs';
import { shopParts } from '#bootstrap/install/system-parts.mjs';
import { listUsablePostgres, majorOfData } from '#launcher/state/data-folder.js';
import { findWriteProblem } from '#launcher/state/folder-problem.js';
import { dataFolderOf, type StateFolder } from '#launcher/state/state-folder.js';
import { findSystemUser } from '#launcher/system/system-user.js';
import type { Values } from '#launcher/plan/values/values.js';
import { failed, isAtLeast, passed, warned, type Check } from './check.js';

const versionTimeoutMs = 10_000;

export function checkPrograms(state: StateFolder | undefined, { frontDoor, redis }: Values): Check[] {
  const checks = [
    // The bootstrap has refused an older Node, and printed the fix.
    passed('Node', `${process.versions.node} (${process.execPath})`),
    checkPostgres(state),
    // The versions of Ubuntu 22.04, the oldest supported system.
    neededIf(redis.enabled, checkServer('Redis', 'redis-server', '6.0')),
    neededIf(frontDoor.enabled, checkServer('nginx', 'nginx', '1.18')),
  ];
  // Existing data may need another version of PostgreSQL than that command installs.
  const lacksServer = listPostgres().length === 0 || checks.slice(2).some(({ status }) => status !== 'ok');
  return lacksServer ? [...checks, warned('without root', withoutRoot.note, withoutRoot.command)] : checks;
}

/** A server that this shop does not use is no reason to fail. */
const neededIf = (isNeeded: boolean, check: Check): Check =>
  isNeeded || check.status === 'ok'
    ? check
    : warned(check.name, `${check.found} Only later stages need it.`, check.fix);

const installCommand = (program: string): string =>
  findInstaller(shopParts.filter((part) => part.program === program)).shown;

function checkServer(name: string, program: string, minVersion: string): Check {
  const fix = installCommand(program);
  const path = findProgram(program);
  if (path === undefined) return failed(name, `${program} is missing.`, fix);
  const { status, output, error } = spawnSync(path, ['-v'], { encoding: 'utf8', timeout: versionTimeoutMs });
  const text = error?.message ?? output.join('').trim();
  const version = /\d+\.\d+\.\d+/.exec(text)?.[0];
  if (status !== 0 || version === undefined) return failed(name, `${path} does not run: ${text}`, fix);
  const found = `${version} (${path})`;
  return isAtLeast(version, minVersion)
    ? passed(name, found)
    : failed(name, `${found}; the shop needs ${minVersion} or newer.`, fix);
}

function checkPostgres(state: StateFolder | undefined): Check {
  const name = 'PostgreSQL';
  const data = state && dataFolderOf(state);
  const isReadable = data !== undefined && existsSync(data) && findWriteProblem(data) === undefined;
  const needed = isReadable ? majorOfData(data) : undefined;
  const chosen = listUsablePostgres(findSystemUser()).find(({ major }) => major === (needed ?? major));
  if (chosen) return passed(name, `${chosen.major} (${chosen.folder})`);
  if (needed === undefined) return failed(name, explainMissingPostgres(), installCommand('postgres'));
  const part = { program: 'postgres', apt: `postgresql-${needed}`, brew: `postgresql@${needed}` };
  return failed(
    name,
    `The data in ${data} needs version ${needed}, which is missing.`,
    findInstaller([part]).shown,
  );
}
