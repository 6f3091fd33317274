import { existsSync } from 'node:fs';
import { debianPlugins } from './compose.js';
import type { Engine } from './engine.js';
import { installPackages, run, works } from './run.js';

/** Official images have the program as their entry point, so the compose file contains only its arguments. */
const withEntryPoint = 'prom/prometheus:v3.13.7';
/** The images that Dockerfile and docker-compose.yml name. */
const images = ['node:26-trixie-slim', 'postgres:18', 'redis:8', 'nginx:1.30', withEntryPoint] as const;

const standIn = 'tristate-stand-in';

const pullTimeoutMs = 120_000;
const makeTimeoutMs = 900_000;

/** The Debian release that has all of the versions: PostgreSQL 18, Redis 8, nginx 1.30, Prometheus 3, Compose 2. */
const release = 'forky';
const packages = [
  'postgresql-18',
  'nginx-light',
  'redis-server',
  // For the Node that runs the test, which is copied into the image.
  'libatomic1',
  'ca-certificates',
  'prometheus',
  'docker-compose',
  'docker-buildx',
];

/** Whether the images are the official ones, or replacements; undefined if there are none. */
export type BaseImages = 'official' | 'stand-ins' | undefined;

/**
 * Provides the images that the files name. It pulls them, or builds one image from Debian packages with all
 * their names if no registry is available. The replacement has the programs, user ids and folder owners of
 * the official images.
 */
export function provideBaseImages(engine: Engine): BaseImages {
  const { environment } = engine;
  const isHere = (image: string): boolean => works('docker', ['image', 'inspect', image], environment);
  if (images.every(isHere)) {
    if (!isHere(standIn)) return 'official';
    return existsSync(debianPlugins) ? 'stand-ins' : makeStandIns(engine);
  }
  if (images.every((image) => works('docker', ['pull', '--quiet', image], environment, pullTimeoutMs)))
    return 'official';
  return makeStandIns(engine);
}

/** Builds the replacement, and gives it the names of all base images. */
function makeStandIns({ environment }: Engine): BaseImages {
  if (!works('mmdebstrap', ['--version']) && !installPackages('mmdebstrap')) return undefined;
  if (
    !works(
      'bash',
      ['-c', `set -o pipefail; ${systemAsTar()} | ${importCommand()}`],
      environment,
      makeTimeoutMs,
    )
  )
    return undefined;
  for (const image of images) run('docker', ['tag', standIn, image], environment);
  const entryPoint = String.raw`FROM ${standIn}\nENTRYPOINT ["/usr/bin/prometheus"]\n`;
  run('bash', ['-c', `printf '${entryPoint}' | docker build --quiet --tag ${withEntryPoint} -`], environment);
  return 'stand-ins';
}

function importCommand(): string {
  const search = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/usr/lib/postgresql/18/bin';
  const changes = [`ENV PATH=${search}`, 'ENV NODE_EXTRA_CA_CERTS=/etc/ssl/certs/ca-certificates.crt'];
  return `docker import ${changes.map((change) => `--change '${change}'`).join(' ')} - ${standIn}`;
}

/** Writes the file system to standard output. `$1` is its root in the final commands. */
function systemAsTar(): string {
  const mirror = run('bash', ['-c', "apt-get indextargets --format '$(SITE)' | head -n 1"]).trim();
  const last = [
    'rm -rf "$1"/var/lib/postgresql/*',
    'chroot "$1" usermod -u 999 postgres',
    'chroot "$1" useradd -u 1000 -m node',
    'chown 999:999 "$1"/var/lib/postgresql',
    'install -d -o 65534 -g 65534 "$1"/prometheus',
    `mkdir -p ${debianPlugins}`,
    `mv "$1"/usr/libexec/docker/cli-plugins/* ${debianPlugins}`,
    `cp "${process.execPath}" "$1"/usr/local/bin/node`,
    'mkdir -p "$1"/usr/lib/node_modules',
    'cp -a "$(npm root --global)/npm" "$1"/usr/lib/node_modules/',
    'ln -sf ../lib/node_modules/npm/bin/npm-cli.js "$1"/usr/bin/npm',
    'cp /etc/ssl/certs/ca-certificates.crt "$1"/etc/ssl/certs/ca-certificates.crt',
  ];
  const options = [
    '--variant=minbase',
    `--include=${packages.join(',')}`,
    // An incomplete image is deleted.
    '--dpkgopt=force-unsafe-io',
    // A mirror may be a snapshot.
    `--aptopt='Acquire::Check-Valid-Until "false"'`,
    ...last.map((command) => `--customize-hook='${command}'`),
  ];
  return `mmdebstrap --quiet ${options.join(' ')} ${release} - ${mirror}`;
}
