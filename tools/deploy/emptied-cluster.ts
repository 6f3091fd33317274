import { Failure } from '#client/failure.js';
import { releaseName, type HelmRelease } from './helm-release.js';
import type { PodState } from './rollout-state.js';
import type { Shell } from './shell.js';

/** Succeeds in a server that has no data, although its cluster had data. */
const isEmptied = 'test -e /run/tristate/postgres/had-data && test ! -s "$PGDATA/PG_VERSION"';

/** @throws Failure if all servers of a PostgreSQL cluster have lost their data, since no wait makes them start */
export async function refuseEmptiedCluster(
  shell: Shell,
  release: HelmRelease,
  pods: readonly PodState[],
): Promise<void> {
  const clusters = new Set(
    pods.map(({ component }) => component).filter((name) => /(^|-)postgres$/.test(name)),
  );
  for (const cluster of clusters) {
    const servers = pods.filter(({ component }) => component === cluster);
    if (servers.some(({ state }) => state === 'ready')) continue;
    const answers = await Promise.all(
      servers.map(({ name }) =>
        shell.tryRead([...release.kubectl('exec', name), '--', 'sh', '-c', isEmptied]),
      ),
    );
    // A server that cannot be asked may have the data.
    if (answers.includes(undefined)) continue;
    throw new Failure(
      `The servers of ${cluster} have lost the shop's data, and refuse to start empty. Bring back their volumes, or run ` +
        `\`npx tristate --kube ${releaseName}/${releaseName} restore FILE\`. To start afresh, deploy with --delete-data.`,
    );
  }
}
