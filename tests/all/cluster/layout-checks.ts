import assert from 'node:assert/strict';
import path from 'node:path';
import { z } from 'zod';
import { chartFolder } from '../../system/chart/tools.js';
import { waitUntil } from '../../system/e2e/wait-until.js';
import { helm, pollLater, tristate } from './commands.js';
import { allReady, pods, replaced } from './pods.js';

const deadlineMs = 300_000;

const clusterSchema = z.object({ name: z.string(), epoch: z.int(), primary: z.string().nullable() });
const clustersSchema = z.object({ clusters: z.array(clusterSchema) });

type Verb = 'kill' | 'restart';

interface Release {
  /** Replaces any installed release. @returns the seconds until all pods are ready */
  install(...options: string[]): Promise<number>;
  upgrade(...options: string[]): Promise<string>;
  underLoad(work: () => Promise<void>): Promise<string>;
}

/** The checks of a release with a PostgreSQL cluster for each database. The first one that runs installs it. */
export function layoutChecks(release: Release): [name: string, check: () => Promise<string | void>][] {
  let installation: Promise<number> | undefined;
  const install = (): Promise<number> =>
    (installation ??= release.install(
      '--values',
      path.join(chartFolder, 'ci/separate-clusters-values.yaml'),
    ));
  const failOver = async (cluster: string, verb: Verb): Promise<string> => {
    await install();
    return release.underLoad(() => failOverAlone(cluster, verb));
  };
  return [
    [
      'layout separate: the chart installs, and passes its tests',
      async () => {
        const seconds = await install();
        await helm('test', 'shop');
        return `${(await pods()).length} pods are ready after ${seconds} s`;
      },
    ],
    ["layout separate: the account's killed primary is replaced alone", () => failOver('account', 'kill')],
    ["layout separate: the orders' stopped primary is replaced alone", () => failOver('orders', 'restart')],
    [
      'layout separate: an upgrade to the layout shared is refused, and all invariants hold',
      async () => {
        await install();
        await assert.rejects(release.upgrade('--set', 'postgres.layout=shared'), /would start empty/);
        await tristate('verify');
      },
    ],
  ];
}

/** Ends the primary of one cluster. Its replica must take over, while all other clusters and pods stay as they are. */
async function failOverAlone(cluster: string, verb: Verb): Promise<void> {
  const podsBefore = await pods();
  const before = await waitForPrimaries();
  const former = before.find(({ name }) => name === cluster)?.primary;
  await tristate('process', verb, `${cluster}-primary`);
  const after = await waitForPrimaries(former);
  await allReady();
  const others = (all: typeof before): typeof before => all.filter(({ name }) => name !== cluster);
  assert.deepEqual(others(after), others(before));
  assert.deepEqual(await replaced(podsBefore), [`shop-tristate-${former}`]);
}

/** @param former a server that does not count as a primary */
function waitForPrimaries(former?: string | null): Promise<z.infer<typeof clusterSchema>[]> {
  return waitUntil('a primary in each cluster', deadlineMs, async () => {
    const { clusters } = clustersSchema.parse(JSON.parse(await tristate('database', '--json')));
    return clusters.every(({ primary }) => primary !== null && primary !== former) ? clusters : pollLater();
  });
}
