import { execFile, execFileSync, spawnSync } from 'node:child_process';
import { chownSync, mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import type { Nginx } from '#nginx/front-door-follower.js';
import { renderFrontDoor, type FrontDoor } from '#nginx/front-door.js';
import { PressureFiles } from '#nginx/pressure-files.js';

import type { DataFolders } from '../state/data-folder.js';
import { findServer } from '../system/find-server.js';
import { answersOk } from '../system/readiness.js';
import type { ProcessPlan } from '../supervisor/process-supervisor.js';

/** Lower ports require root. */
const firstOrdinaryPort = 1024;

export function planNginx({ dataFolder, user }: DataFolders, port: number, door: FrontDoor): ProcessPlan {
  const command = findServer('nginx');
  const workingFolder = join(dataFolder, 'nginx');
  const needsRoot = user !== undefined && port < firstOrdinaryPort;
  mkdirSync(workingFolder, { recursive: true, mode: 0o700 });
  const configuration = renderFrontDoor(needsRoot ? { ...door, workerUser: user.name } : door);
  writeFileSync(join(workingFolder, 'nginx.conf'), configuration);
  if (user) chownSync(workingFolder, user.uid, user.gid);
  return {
    name: 'nginx',
    kind: 'nginx',
    port,
    command,
    args: nginxArguments(command),
    environment: { PATH: process.env['PATH'] ?? '' },
    workingFolder,
    user: needsRoot ? undefined : user,
    // Graceful stop: nginx completes requests in flight.
    stopSignal: 'SIGQUIT',
    startAttempts: 3,
    isReady: () => answersOk(port, '/healthz'),
  };
}

/** True if this nginx knows `keepalive_min_timeout`, which came with 1.27.4. */
export function hasKeepAliveMinimum(command: string): boolean {
  const { stderr } = spawnSync(command, ['-v'], { encoding: 'utf8' });
  const [, version = '0'] = /\bnginx\/([\d.]+)/.exec(stderr) ?? [];
  return version.localeCompare('1.27.4', 'en', { numeric: true }) >= 0;
}

/** The limit of open files that a child process gets. Node.js has raised it to the hard limit at its own start. */
export function inheritedMaxOpenFiles(): number {
  const limit = execFileSync('/bin/sh', ['-c', 'ulimit -n'], { encoding: 'utf8' }).trim();
  return limit === 'unlimited' ? Infinity : Number(limit);
}

const testTimeoutMs = 5_000;

/** nginx of this plan. It can reload its configuration while it runs. */
export function nginxOf(plan: ProcessPlan, reload: () => void): Nginx {
  const { command, args, workingFolder, environment, user } = plan;
  const next = join(workingFolder, 'nginx.next.conf');
  const pressure = new PressureFiles(workingFolder);
  return {
    test: (configuration) => {
      writeFileSync(next, configuration);
      const testArgs = [
        ...args.map((argument) => (argument === 'nginx.conf' ? 'nginx.next.conf' : argument)),
        '-t',
        '-q',
      ];
      const options = {
        cwd: workingFolder,
        env: environment,
        timeout: testTimeoutMs,
        ...(user && { uid: user.uid, gid: user.gid }),
      };
      return new Promise((resolve) => {
        execFile(command, testArgs, options, (error, _, stderr) =>
          resolve(error === null ? undefined : stderr.trim() || error.message),
        );
      });
    },
    reload: () => {
      // An nginx that restarts meanwhile reads the new file itself.
      renameSync(next, join(workingFolder, 'nginx.conf'));
      reload();
    },
    press: (services) => pressure.update(services),
  };
}

/**
 * For an nginx whose working folder has its nginx.conf. The prefix is relative, because nginx puts it before the paths
 * of the configuration, and would then read a `$` in the name of a folder as a variable.
 */
export function nginxArguments(command: string): string[] {
  return ['-p', './', '-c', 'nginx.conf', ...errorLogArguments(command)];
}

/**
 * From 1.19.5 on, an option prevents that nginx opens the error log of the system before it reads its
 * configuration.
 */
export function errorLogArguments(command: string): string[] {
  try {
    execFileSync(command, ['-e', 'stderr', '-v'], { stdio: 'ignore' });
    return ['-e', 'stderr'];
  } catch {
    return [];
  }
}
