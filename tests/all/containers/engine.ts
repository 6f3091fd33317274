import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync, mkdirSync, openSync } from 'node:fs';
import path from 'node:path';
import { waitUntil } from '../../system/e2e/wait-until.js';
import { root } from '../../system/chart/tools.js';
import { installPackages, run, works } from './run.js';

/** Folder for images and containers between runs, so that only the first run builds the base images. */
export const engineFolder = '/var/tmp/tristate-containers';

/** Another run may test its containers first. */
const startDeadlineMs = 900_000;

export interface Engine {
  readonly environment: Record<string, string>;
  stop(): Promise<void>;
}

/** Running Docker engine, or one that is started for the test; otherwise the reason why there is none. */
export async function findEngine(): Promise<Engine | string> {
  const running = works('docker', ['info']);
  if (running) return { environment: {}, stop: () => Promise.resolve() };
  if (process.platform !== 'linux' || process.getuid?.() !== 0)
    return 'no Docker engine answers, and only root on Linux may start one';
  if (!works('dockerd', ['--version']) && !installPackages('docker.io', 'iptables'))
    return 'no Docker engine answers, and docker.io cannot be installed';
  return startEngine();
}

async function startEngine(): Promise<Engine | string> {
  mkdirSync(engineFolder, { recursive: true, mode: 0o700 });
  // Runs use the folder one after the other, each with its own address.
  const host = `unix://${engineFolder}/docker-${process.pid}.sock`;
  const log = openSync(path.join(engineFolder, 'dockerd.log'), 'w');
  const options = {
    'data-root': path.join(engineFolder, 'data'),
    'exec-root': path.join(engineFolder, 'run'),
    pidfile: path.join(engineFolder, 'docker.pid'),
    host,
  };
  const daemon = spawn(
    'flock',
    [
      '--no-fork',
      path.join(engineFolder, 'lock'),
      'dockerd',
      ...Object.entries(options).flatMap(([key, value]) => [`--${key}`, value]),
    ],
    { stdio: ['ignore', log, log] },
  );
  closeSync(log);
  const watcher = stopWhenOrphaned('kill', '-TERM', String(daemon.pid));
  const ended = new Promise<void>((resolve) => daemon.once('exit', () => resolve()));
  const environment = { DOCKER_HOST: host };
  try {
    await waitUntil('the Docker engine answers', startDeadlineMs, () =>
      daemon.exitCode !== null || works('docker', ['info'], environment) ? true : undefined,
    );
    if (daemon.exitCode !== null) throw new Error('the engine has ended');
    removeLeftContainers(environment);
  } catch {
    daemon.kill('SIGKILL');
    return `no Docker engine can run here; ${engineFolder}/dockerd.log tells why`;
  }
  return {
    environment,
    stop: async () => {
      watcher.kill('SIGKILL');
      daemon.kill('SIGTERM');
      await ended;
    },
  };
}

/** Removes the containers of a killed run, which the engine has started again. */
export function removeLeftContainers(environment: Record<string, string>): void {
  const list = (...args: string[]): string[] => run('docker', args, environment).split('\n').filter(Boolean);
  const containers = list('ps', '--all', '--quiet');
  if (containers.length > 0) run('docker', ['rm', '--force', ...containers], environment);
  // `volume prune` keeps named volumes in newer versions, and has no option for them in older ones.
  const volumes = list('volume', 'ls', '--quiet');
  if (volumes.length > 0) run('docker', ['volume', 'rm', ...volumes], environment);
  run('docker', ['network', 'prune', '--force'], environment);
}

/** Runs a command as soon as this process ends, also after SIGKILL. To prevent it, kill the returned process. */
export function stopWhenOrphaned(...command: string[]): ChildProcess {
  const script = path.join(root, 'tests/system/e2e/stop-when-orphaned.mjs');
  const watcher = spawn(process.execPath, [script, ...command], {
    stdio: ['pipe', 'ignore', 'ignore'],
    detached: true,
  });
  watcher.unref();
  return watcher;
}
