import { findBrowser, preferBrowserWithoutSnap } from './browser.mjs';
import { preferNewPostgres } from './conda-postgres.mjs';
import { findFaketime } from './find-faketime.mjs';
import { explainMissingPostgres, listPostgres } from './find-postgres.mjs';
import { findProgram } from './find-program.mjs';
import { findInstaller, withoutRoot } from './installer.mjs';
import { Failure } from '../shared/run-command.mjs';

export { findBrowser };

/** Programs that the shop runs, from the stage `minStage` on. */
export const shopParts = [
  { program: 'nginx', minStage: 4, apt: 'nginx', brew: 'nginx', dnf: 'nginx', pacman: 'nginx' },
  // Fedora and Arch Linux have replaced Redis by Valkey, which also installs itself as redis-server.
  {
    program: 'redis-server',
    minStage: 7,
    apt: 'redis-server',
    brew: 'redis',
    dnf: 'valkey-compat-redis',
    pacman: 'valkey',
  },
  {
    program: 'postgres',
    find: () => listPostgres()[0],
    prefer: preferNewPostgres,
    explain: explainMissingPostgres,
    apt: 'postgresql',
    brew: 'postgresql@18',
    dnf: 'postgresql-server',
    pacman: 'postgresql',
  },
];

/** For `up --clock-faults`, and for experiments that shift a clock. */
export const clockParts = [
  {
    program: 'libfaketime',
    find: findFaketime,
    apt: 'libfaketime',
    brew: 'libfaketime',
    dnf: 'libfaketime',
    pacman: 'libfaketime',
  },
];

const etcd = { program: 'etcd', apt: 'etcd-server', brew: 'etcd' };
// Homebrew has no formula for Patroni.
const patroni = { program: 'patroni', apt: 'patroni', brew: 'pipx', pipx: 'patroni[etcd3,psycopg3]' };

/** Programs of `npm run test:engines`. */
export const engineParts = [
  etcd,
  patroni,
  { program: 'haproxy', apt: 'haproxy', brew: 'haproxy' },
  { program: 'redis-sentinel', apt: 'redis-sentinel', brew: 'redis' },
];

/** Programs that only the tests on demand need. */
export const onDemandParts = [
  ...(process.platform === 'linux' ? [{ program: 'strace', apt: 'strace', brew: 'strace' }] : []),
  { program: 'javac', apt: 'default-jdk-headless', brew: 'openjdk' },
  etcd,
  { program: 'etcdctl', apt: 'etcd-client', brew: 'etcd' },
  { program: 'pgbouncer', apt: 'pgbouncer', brew: 'pgbouncer' },
  { program: 'prometheus', apt: 'prometheus', brew: 'prometheus' },
  { program: 'wrk', apt: 'wrk', brew: 'wrk' },
  { program: 'cc', apt: 'build-essential', brew: 'gcc' },
  patroni,
  ...clockParts,
];

/** Programs for the tests of the web console. Without it, only they fail. The page uses the system's Chinese font. */
export const browserParts = [
  {
    program: 'chromium',
    find: findBrowser,
    prefer: preferBrowserWithoutSnap,
    apt: 'chromium fonts-wqy-microhei',
    brew: 'google-chrome',
    dnf: 'chromium wqy-microhei-fonts',
    pacman: 'chromium wqy-microhei',
  },
];

/**
 * Installs what is missing of `parts`, after saying what and how; without the means, says what to do.
 * @param {number} [stage] the shop starts despite missing programs that only later stages need
 */
export async function ensureSystemParts(progress, parts = shopParts, stage = Infinity) {
  for (const { prefer } of parts) await prefer?.(progress);
  const missing = parts.filter(isMissing);
  if (missing.length === 0) return;
  const { shown, note, authorize, run } = findInstaller(missing);
  progress.line(`${describeMissing(missing)} The command to install is:\n  ${shown}`);
  if (note) progress.line(note);
  const nameOtherWay = () =>
    parts === shopParts && progress.line(`${withoutRoot.note}\n  ${withoutRoot.command}`);
  if (!authorize()) {
    nameOtherWay();
    if (missing.every(({ minStage = 1 }) => minStage > stage))
      return progress.line(`Stage ${stage} starts without these programs.`);
    throw new Failure('Run a command above, or ask an administrator to. Then start again.');
  }
  await progress.step(`install ${missing.map(({ program }) => program).join(', ')}`, run).catch((error) => {
    nameOtherWay();
    throw error;
  });
  const still = missing.filter(isMissing);
  if (still.length > 0) throw new Failure(`The installation was not enough: ${describeMissing(still)}`);
}

function isMissing({ program, find = () => findProgram(program) }) {
  return find() === undefined;
}

function describeMissing(parts) {
  return parts.map(({ program, explain }) => explain?.() ?? `${program} is missing.`).join(' ');
}
