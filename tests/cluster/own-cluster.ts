import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, openSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { provideBaseImages } from '../containers/base-images.js';
import { findEngine, stopWhenOrphaned, type Engine } from '../containers/engine.js';
import { buildFromOutput } from '../containers/image.js';
import { installPackages, run, works } from '../containers/run.js';
import { root } from '../chart/tools.js';
import { waitUntil } from '../e2e/wait-until.js';
import { buildFormerRelease } from './former-release.js';
import { addKubernetes } from './kubernetes-programs.js';

export interface Cluster {
  /** For kubectl, Helm and the commands of the shop. */
  readonly environment: Record<string, string>;
  stop(): Promise<void>;
}

const startMs = 300_000;

/**
 * Starts a cluster of two nodes with the images.
 * @param releases the commits of the former releases whose images the nodes also get
 * @returns the reason if that is impossible
 */
export async function startCluster(folder: string, releases: readonly string[]): Promise<Cluster | string> {
  const engine = await findEngine();
  if (typeof engine === 'string') return engine;
  try {
    if (!findPrograms()) return 'Kubernetes, Helm, etcd, CoreDNS and the CNI plugins cannot be installed';
    if (provideBaseImages(engine) === undefined) return 'the base images can neither be pulled nor made';
    saveImages(engine, path.join(folder, 'images.tar'), releases);
  } finally {
    await engine.stop();
  }
  return start(folder);
}

function findPrograms(): boolean {
  return (
    addKubernetes() &&
    (works('containerd', ['--version']) || installPackages('containerd')) &&
    (works('iptables', ['--version']) || installPackages('iptables'))
  );
}

/** Also the image in which the containers of a pod share their network. */
function saveImages(engine: Engine, file: string, releases: readonly string[]): void {
  const { environment } = engine;
  buildFromOutput(engine, 'tristate:0.5.0');
  const pause = String.raw`FROM node:24-bookworm-slim\nUSER 65535\nENTRYPOINT ["sleep", "infinity"]\n`;
  run('bash', ['-c', `printf '${pause}' | docker build --quiet --tag tristate-pause -`], environment);
  const images = ['tristate-pause', 'tristate:0.5.0', 'postgres:18', 'redis:8', 'nginx:1.30'];
  for (const release of releases) {
    images.push(`tristate:${release}`);
    buildFromOutput(engine, `tristate:${release}`, buildFormerRelease(release));
  }
  run('docker', ['save', '--output', file, ...images], environment);
}

async function start(folder: string): Promise<Cluster> {
  const kubeconfig = path.join(folder, 'kubeconfig');
  const logFile = path.join(folder, 'start.log');
  const log = openSync(logFile, 'w');
  const script = path.join(root, 'tests/cluster/start.sh');
  const cluster = spawn(script, [folder], { stdio: ['ignore', log, log] });
  closeSync(log);
  const ended = once(cluster, 'exit');
  // Its end removes all processes, mounts and networks of the cluster.
  const watcher = stopWhenOrphaned('kill', '-KILL', String(cluster.pid));
  const stop = async (): Promise<void> => {
    watcher.kill('SIGKILL');
    cluster.kill('SIGKILL');
    await ended;
    // The kernel removes the cluster's interface only after a delay, during which the next run could not start.
    if (existsSync(kubeconfig)) works('ip', ['link', 'delete', 'tristate0']);
    const groups = ['/sys/fs/cgroup', '-depth', '-type', 'd', '-path', '*/tristate-cluster*'];
    works('find', [...groups, '-exec', 'rmdir', '{}', ';']);
  };
  try {
    await waitUntil(
      'a cluster with ready nodes',
      startMs,
      () => {
        if (cluster.exitCode !== null) throw new Error(readFileSync(logFile, 'utf8'));
        return existsSync(kubeconfig) ? true : undefined;
      },
      () => readFileSync(logFile, 'utf8'),
    );
  } catch (error) {
    await stop();
    throw error;
  }
  return { environment: { KUBECONFIG: kubeconfig, PATH: process.env['PATH'] ?? '' }, stop };
}
