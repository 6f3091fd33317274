import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, cpSync, existsSync, mkdirSync, openSync, rmSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { buildSync } from 'esbuild';
import { hashFiles, listFiles } from '#bootstrap/shared/folders.mjs';
import { Failure } from '#client/failure.js';
import { root } from '../../system/chart/tools.js';
import { removeLeftContainers } from '../containers/engine.js';
import { run, works } from '../containers/run.js';
import { waitUntil } from '../../system/e2e/wait-until.js';
import {
  cacheFolder,
  downloadNpmPackages,
  provideLastRelease,
  downloadPrograms,
  pullOfficialImages,
  unlessCached,
} from './downloads.js';

/** Exists while the engine runs. It has a copy of the scripts in engine/, so the checkout may change meanwhile. */
const runFolder = path.join(cacheFolder, 'run');
const logFile = path.join(cacheFolder, 'engine.log');
const startMs = 300_000;
/** The programs that run on each stand-in node of kind. */
const agents = ['node-agent', 'network-policies'];

/** The script that runs a command in the engine's network, with docker, kind, minikube, helm and kubectl. */
export const enter = path.join(runFolder, 'enter');

/** True if this process was started through `enter`. */
export const isInEngine = process.env['CLUSTER_TEST_ENGINE'] !== undefined;

/** @returns the reason why this machine cannot run the engine, if there is one */
export function findObstacle(): string | undefined {
  if (process.getuid?.() !== 0 || !existsSync('/etc/debian_version'))
    return 'a new cluster needs root on Debian';
  if (!works('unshare', ['--net', '--mount', 'true'])) return 'this machine allows no network namespace';
  if (!works('micromamba', ['--version'])) return 'micromamba, which installs kind and minikube, is missing';
  return undefined;
}

/** Runs `work` while a Docker engine with all base and node images runs in a network without a way out. */
export async function withClosedEngine(onlyStandIns: boolean, work: () => Promise<void>): Promise<void> {
  const lock = lockCache();
  downloadPrograms(lock);
  const npmServer = [
    process.execPath,
    path.join(root, 'dist/tests/all/cluster/npm-server/main.js'),
    downloadNpmPackages('npm', root),
    downloadNpmPackages('npm-of-last-release', provideLastRelease()),
  ];
  const origin = !onlyStandIns && pullOfficialImages() ? 'official' : 'stand-ins';
  fillRunFolder();
  const log = openSync(logFile, 'w');
  // The script outlives Ctrl-C and `kill -9`, and holds the lock until it has cleaned up.
  const engine = spawn(path.join(runFolder, 'run.sh'), npmServer, {
    stdio: ['pipe', log, log, lock],
    detached: true,
  });
  for (const descriptor of [log, lock]) closeSync(descriptor);
  const ended = once(engine, 'exit');
  try {
    await prepareDocker(() => engine.exitCode !== null);
    provideImages(origin);
    process.stdout.write(
      origin === 'official'
        ? "The base images and kind's node are official. The node of minikube is a stand-in.\n"
        : 'The base images and the nodes are stand-ins, made from packages of Debian and conda-forge.\n',
    );
    await work();
  } finally {
    engine.stdin?.end();
    await ended;
  }
}

/** @returns a file descriptor. The lock lasts until all processes have closed it. */
function lockCache(): number {
  mkdirSync(cacheFolder, { recursive: true, mode: 0o700 });
  const lock = openSync(path.join(cacheFolder, 'lock'), 'w');
  if (spawnSync('flock', ['--nonblock', '0'], { stdio: [lock] }).status === 0) return lock;
  throw new Failure(
    `Another run of this test is using the engine, or is still cleaning up. Wait for its end, or put ${enter} before your command.`,
  );
}

function fillRunFolder(): void {
  rmSync(runFolder, { recursive: true, force: true });
  cpSync(path.join(root, 'tests/all/cluster/engine'), runFolder, { recursive: true });
  mkdirSync(path.join(runFolder, 'tmp'));
  const settings = path.join(runFolder, 'home/.docker');
  mkdirSync(settings, { recursive: true });
  symlinkSync(
    path.join(cacheFolder, 'engine/usr/libexec/docker/cli-plugins'),
    path.join(settings, 'cli-plugins'),
  );
}

/** Waits for Docker, and removes what a crash of the machine has left, and images of the shop older than a week. */
async function prepareDocker(hasEnded: () => boolean): Promise<void> {
  const socket = path.join(runFolder, 'socket/docker.sock');
  await waitUntil('an answer of the engine', startMs, () => {
    if (hasEnded()) throw new Failure(`The engine has ended. ${logFile} tells why.`);
    return (existsSync(socket) && works(enter, ['docker', 'version'])) || undefined;
  });
  removeLeftContainers({
    PATH: `${runFolder}/bin:${process.env['PATH']}`,
    DOCKER_HOST: `unix://${socket}`,
    DOCKER_CONTEXT: '',
  });
  const old = ['--filter', 'label=org.opencontainers.image.title=tristate', '--filter', 'until=168h'];
  run(enter, ['docker', 'image', 'prune', '--force', '--all', ...old]);
}

function provideImages(origin: 'official' | 'stand-ins'): void {
  const entryPoints = Object.fromEntries(agents.map((name) => [name, `tests/all/cluster/${name}/main.ts`]));
  const inputs = [
    ...listFiles('tests/all/cluster/images', ''),
    ...Object.values(entryPoints),
    'tests/all/cluster/watch-objects.ts',
    'tests/all/cluster/engine/download.sh',
  ];
  unlessCached('images', `${origin} ${hashFiles(inputs)}`, () => {
    process.stdout.write('Building the base images and the nodes, for this and later runs.\n');
    const context = path.join(runFolder, 'images');
    cpSync(path.join(root, 'tests/all/cluster/images'), context, { recursive: true });
    buildSync({
      absWorkingDir: root,
      entryPoints,
      outdir: path.join(context, 'node/agents'),
      outExtension: { '.js': '.mjs' },
      bundle: true,
      platform: 'node',
      format: 'esm',
    });
    run(enter, [path.join(context, 'build.sh'), cacheFolder, context, origin]);
    run(enter, ['docker', 'image', 'prune', '--force']);
    rmSync(context, { recursive: true });
  });
}
