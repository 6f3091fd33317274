import { execFileSync, spawnSync } from 'node:child_process';
import { arch, cpus, loadavg, platform, release, totalmem } from 'node:os';
import { join } from 'node:path';

import { listPostgres } from '#bootstrap/install/find-postgres.mjs';
import { readVersion } from '#bootstrap/shared/folders.mjs';
import { findServer } from '#launcher/system/find-server.js';
import { repositoryRoot } from '#launcher/repository.js';

/** Properties of the machine that influence the results. */
export interface Machine {
  readonly date: string;
  readonly commit: string;
  /** The version of Tristate that was measured. */
  readonly version: string;
  readonly cpu: string;
  readonly cores: number;
  readonly memoryGiB: number;
  readonly kernel: string;
  readonly versions: Readonly<Record<string, string>>;
  /** Of the last minute before the benchmark: above about 0.2, something else ran on the machine. */
  readonly loadAverage: number;
}

/** @param tools paths of programs that measure, by name */
export function describeMachine(tools: Readonly<Record<string, string>>): Machine {
  const [first] = cpus();
  const toolVersions = Object.entries(tools).map(([name, path]) => [name, versionOf(path, '--version')]);
  return {
    date: new Date().toISOString(),
    commit: commit(),
    version: readVersion(),
    cpu: first?.model.trim() ?? 'unknown',
    cores: cpus().length,
    memoryGiB: Math.round((totalmem() / 2 ** 30) * 10) / 10,
    kernel: `${platform()} ${release()} ${arch()}`,
    versions: {
      node: process.versions.node,
      postgres: versionOf(join(listPostgres()[0]?.folder ?? '', 'bin/postgres'), '--version'),
      nginx: versionOf(findServer('nginx'), '-v'),
      redis: versionOf(findServer('redis-server'), '--version'),
      ...(Object.fromEntries(toolVersions) as Record<string, string>),
    },
    loadAverage: Math.round((loadavg()[0] ?? 0) * 100) / 100,
  };
}

/** First version number in the output of a program. */
function versionOf(program: string, flag: string): string {
  const { stdout, stderr } = spawnSync(program, [flag], { encoding: 'utf8' });
  return /\d+\.[\d.]*\d/.exec(`${stdout}${stderr}`)?.[0] ?? 'unknown';
}

function commit(): string {
  const git = (...args: string[]): string =>
    execFileSync('git', ['-c', 'safe.directory=*', ...args], {
      cwd: repositoryRoot,
      encoding: 'utf8',
    }).trim();
  try {
    const changed =
      git('status', '--porcelain', '--', 'packages', 'services', 'tools', 'charts', 'package-lock.json') !==
      '';
    return `${git('rev-parse', '--short', 'HEAD')}${changed ? ' with changes' : ''}`;
  } catch {
    return 'unknown';
  }
}
