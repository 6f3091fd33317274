import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { z } from 'zod';
import { chartFolder } from '../chart/tools.js';
import { waitUntil } from '../e2e/wait-until.js';
import { scaleUpAndDown } from './autoscaling-check.js';
import { helm, kubectl, namespace, run, tristate } from './commands.js';
import { buildFormerRelease, formerReleases } from './former-release.js';
import { layoutChecks } from './layout-checks.js';
import { loadChecks } from './load-checks.js';
import { loseRecordWhileServersAreDown } from './lost-record-check.js';
import { useOperatorDatabase } from './operator-database.js';
import { openCustomer, orderDuring } from './order-during.js';
import { allReady, describePods, ofShop, pods, replaced } from './pods.js';
import { followTutorial } from './tutorial-check.js';
import { watchDuring } from './watch-during.js';

const deadlineMs = 300_000;
/**
 * Share of the requests that may fail. Reads have no excuse, but orders wait for a new primary, for about a
 * second after a planned stop, and for up to five seconds after a crash.
 */
const maxFailed = { planned: 0.1, crash: 0.25 };
const crash = ['--protocol', '2pc', '--fault', 'coordinator.decision.after-log=crash'];

const nodesSchema = z.object({
  items: z.array(
    z.object({ spec: z.object({ taints: z.array(z.object({ effect: z.string() })).default([]) }) }),
  ),
});
const databaseSchema = z.object({ primary: z.string().nullable() });

type Check = [
  name: string,
  check: () => Promise<string | void>,
  needs?: { installation: false; release?: string },
];

const upgrade = (chart: string, ...args: string[]): Promise<string> =>
  helm('upgrade', 'shop', chart, '--reset-then-reuse-values', '--wait', '--timeout', '10m', ...args);
const overlayOf = (stage: string): string[] => ['--values', path.join(chartFolder, `stages/${stage}.yaml`)];
const rollback = (): Promise<string> => helm('rollback', 'shop', '--wait', '--timeout', '10m');

/** The chart in a namespace of its own, where Pod Security `restricted` is enforced. */
export class ChartChecks {
  private url = '';

  /** @param isOwnCluster false: its nodes lack the images of former releases, and have their own memory limits */
  constructor(private readonly isOwnCluster: boolean) {}

  all(): [Check, ...Check[]] {
    return [
      ['the chart installs, and passes its tests', () => this.install()],
      ['other namespaces reach only the front door', () => this.callFromOutside()],
      ...loadChecks,
      ['an order has one outcome although its coordinator crashes', () => this.crashCoordinator()],
      ['one more instance replaces the control plane only', () => this.addInstance()],
      ['a rollback removes the instance', () => this.underLoad(() => rollback())],
      ['a new version of the chart replaces no pod', () => this.changeVersion()],
      ['a stopped primary is replaced', () => this.replacePrimary()],
      ['a killed primary is replaced', () => this.killPrimary()],
      ['the node of the primary is drained', () => this.drain()],
      ['services restart one after the other', () => this.restartServices()],
      ['all databases are lost', () => this.loseDatabases()],
      ['stages 8 and 4 replace stage 10 in turn, and are rolled back', () => this.changeStages()],
      ['new database passwords are used without a restart', () => this.changePasswords()],
      ['all invariants hold', () => tristate('verify').then(() => undefined)],
      ['only volumes remain of a removed release', () => this.uninstall()],
      ['an order of stage 4 is carried to stages 8 and 10', () => this.evolve(), { installation: false }],
      [
        'a lost failover record is restored from stopped servers',
        () => this.loseRecord(),
        { installation: false },
      ],
      ...layoutChecks({
        install: (...options) => this.uninstall().then(() => this.installRelease(chartFolder, ...options)),
        upgrade: (...options) => upgrade(chartFolder, ...options),
        underLoad: (work) => this.underLoad(work, maxFailed.crash),
      }).map(([name, check]): Check => [name, check, { installation: false }]),
      ['an autoscaler adds and removes instances', () => this.autoscale(), { installation: false }],
      ...formerReleases.map((release): Check => [
        `orders of ${release} survive the upgrade`,
        () => this.upgradeRelease(release),
        { installation: false, release },
      ]),
      ["the developer's tutorial needs at most 3 GiB", () => this.followTutorial(), { installation: false }],
      ['a second sync of the rendered chart replaces no pod', () => this.sync(), { installation: false }],
      [
        'a PostgreSQL like that of CloudNativePG keeps the data',
        () => this.uninstall().then(useOperatorDatabase),
        { installation: false },
      ],
    ];
  }

  logs(): Promise<string> {
    return describePods();
  }

  async remove(): Promise<void> {
    await run('kubectl', 'delete', 'namespace', namespace, '--ignore-not-found');
  }

  async createNamespace(): Promise<void> {
    await this.remove();
    await run('kubectl', 'create', 'namespace', namespace);
    await run('kubectl', 'label', 'namespace', namespace, 'pod-security.kubernetes.io/enforce=restricted');
  }

  private async install(): Promise<string> {
    const seconds = await this.installRelease(chartFolder);
    await helm('test', 'shop');
    return `${(await pods()).length} pods are ready after ${seconds} s`;
  }

  /** @returns the seconds until all pods are ready */
  private async installRelease(chart: string, ...options: string[]): Promise<number> {
    // A forwarded port would end with the pod of the front door.
    const values = ['--set', 'exposure.serviceType=NodePort', ...options];
    const startedAtMs = performance.now();
    await helm('install', 'shop', chart, ...values, '--wait', '--timeout', '10m');
    const seconds = Math.round((performance.now() - startedAtMs) / 1_000);
    const host = await kubectl(
      'get',
      'nodes',
      '--output',
      'jsonpath={.items[0].status.addresses[0].address}',
    );
    const port = await kubectl(
      'get',
      'service/shop-tristate',
      '--output',
      'jsonpath={.spec.ports[0].nodePort}',
    );
    this.url = `http://${host}:${port}`;
    return seconds;
  }

  /** Needs a network that enforces NetworkPolicies. */
  private async callFromOutside(): Promise<void> {
    const script = `
      const { connect } = require('node:net');
      for (const address of process.argv.slice(1)) {
        const [host, port] = address.split(':');
        const socket = connect(port, host + '.${namespace}', () => console.log('reached ' + address + '.'));
        socket.on('error', () => undefined).setTimeout(3000, () => socket.destroy());
        socket.once('connect', () => socket.destroy());
      }`;
    const inside = [
      'order:8080',
      'control-plane:8080',
      'postgres:5432',
      'redis:6379',
      'store:2379',
      'console:8090',
    ];
    const addresses = ['shop-tristate:8080', ...inside.map((address) => `shop-tristate-${address}`)];
    const visitor = (...args: string[]): Promise<string> => run('kubectl', '--namespace', 'default', ...args);
    const pod = ['visitor', '--restart', 'Never', '--image', 'tristate:0.5.0'];
    await visitor('run', ...pod, '--command', '--', 'node', '--eval', script, ...addresses);
    try {
      await visitor('wait', 'pod/visitor', '--for', 'jsonpath={.status.phase}=Succeeded', '--timeout', '2m');
      const output = await visitor('logs', 'visitor');
      assert.deepEqual(output.match(/(?<=reached )[^.]+/g), ['shop-tristate:8080']);
    } finally {
      await visitor('delete', 'pod', 'visitor');
    }
  }

  private async crashCoordinator(): Promise<void> {
    const story = await tristate('order', '--explain', ...crash);
    assert.match(story, /☠ crash.*takes over.*CONFIRMED/s);
    await waitUntil('the restart of the container', deadlineMs, async () => {
      const restarts = (await pods('coordinator')).flatMap(({ status }) => status.containerStatuses);
      return restarts.some(({ restartCount }) => restartCount > 0) ? true : undefined;
    });
  }

  private async addInstance(): Promise<string> {
    const before = await pods();
    const figures = await this.underLoad(() => upgrade(chartFolder, '--set', 'services.order.replicas=3'));
    assert.deepEqual(await replaced(before), ['shop-tristate-control-plane-1']);
    return figures;
  }

  private async changeVersion(): Promise<string> {
    const before = await pods();
    const folder = mkdtempSync(path.join(tmpdir(), 'tristate-chart-'));
    try {
      await helm('package', chartFolder, '--version', '9.9.9', '--destination', folder);
      const figures = await this.underLoad(() => upgrade(path.join(folder, 'tristate-9.9.9.tgz')));
      assert.deepEqual(await replaced(before), []);
      return figures;
    } finally {
      rmSync(folder, { recursive: true });
    }
  }

  private replacePrimary(): Promise<string> {
    return this.underLoad(() => deletePrimary());
  }

  private killPrimary(): Promise<string> {
    return this.underLoad(() => deletePrimary('--grace-period', '0', '--force'), maxFailed.crash);
  }

  private async drain(): Promise<string> {
    if ((await countWorkers()) < 2) return 'skipped, because no other node can run the pods';
    const primary = await findPrimary();
    const node = (await pods('postgres')).find(({ metadata }) => metadata.name.endsWith(primary))?.spec
      .nodeName;
    assert.ok(node !== undefined);
    try {
      return await this.underLoad(async () => {
        await run('kubectl', 'drain', node, '--ignore-daemonsets', '--delete-emptydir-data');
        await allReady();
      });
    } finally {
      await run('kubectl', 'uncordon', node);
    }
  }

  private async restartServices(): Promise<void> {
    await tristate('drill', 'rolling-restart', '--rounds', '3', '--rate', '50');
  }

  private changePasswords(): Promise<string> {
    const create = 'node bootstrap/tristate.mjs secrets --release shop-tristate --only database';
    return this.underLoad(async () => {
      await run('bash', '-c', `${create} | kubectl apply --namespace ${namespace} --filename -`);
      const path = 'jsonpath={.data.orders\\.password}';
      const encoded = await kubectl('get', 'secret', 'shop-tristate-database', '--output', path);
      const password = Buffer.from(encoded, 'base64').toString();
      for (const { metadata } of [...(await pods('order')), ...(await pods('postgres'))])
        await waitUntil(`the password in ${metadata.name}`, deadlineMs, () =>
          hasPassword(metadata.name, password),
        );
      // Its successor has no open connections.
      await kubectl('delete', 'pod', 'shop-tristate-order-1');
      await allReady();
    });
  }

  private async loseDatabases(): Promise<void> {
    await kubectl('delete', 'pod', '--selector', `${ofShop},app.kubernetes.io/component=postgres`);
    await allReady();
    await tristate('order');
  }

  private async changeStages(): Promise<void> {
    for (const stage of ['08-database-split', '04-load-balancer']) {
      await upgrade(chartFolder, ...overlayOf(stage));
      await tristate('order');
      await rollback();
      await tristate('order');
    }
  }

  private async uninstall(): Promise<void> {
    await helm('uninstall', 'shop', '--wait', '--ignore-not-found');
    const objects = ['all,secrets,configmaps,networkpolicies', '--selector', ofShop];
    let left = '';
    // Helm does not wait for the pods of a StatefulSet.
    await waitUntil(
      'an empty namespace',
      deadlineMs,
      async () => {
        left = await kubectl('get', ...objects, '--output', 'name');
        return left === '' ? true : undefined;
      },
      () => left,
    );
  }

  /** In a release of its own, since the later stages must have no data yet. */
  private async evolve(): Promise<string> {
    await this.uninstall();
    await this.installRelease(chartFolder, ...overlayOf('04-load-balancer'), '--set', 'evolve.enabled=true');
    const customer = await openCustomer(this.url);
    const figures: string[] = [];
    for (const stage of ['08-database-split', '10-services']) {
      const stop = await orderDuring(customer, () => upgrade(chartFolder, ...overlayOf(stage)));
      await customer.requireCorrectBooks();
      await tristate('verify');
      figures.push(`to ${stage}, ${stop}`);
    }
    await this.uninstall();
    return figures.join('; ');
  }

  /** At a stage without a store, which would keep the record. */
  private async loseRecord(): Promise<void> {
    await this.uninstall();
    await this.installRelease(chartFolder, ...overlayOf('05-read-write-split'));
    const customer = await openCustomer(this.url);
    // The promotion begins a later epoch than that of a new record.
    await orderDuring(customer, () => deletePrimary());
    await loseRecordWhileServersAreDown();
    await orderDuring(customer, () => findPrimary());
    await customer.requireCorrectBooks();
    await tristate('verify');
  }

  private async autoscale(): Promise<string> {
    await this.uninstall();
    await this.installRelease(chartFolder, '--set', 'autoscaling.enabled=true');
    return this.underLoad(scaleUpAndDown);
  }

  private async upgradeRelease(release: string): Promise<string> {
    if (!this.isOwnCluster) return 'skipped, because the nodes lack its image';
    await this.uninstall();
    const formerChart = path.join(buildFormerRelease(release), 'charts/tristate');
    // The nodes have only the current image of nginx.
    const images = `image.tag=${release},images.nginx=nginx:1.30`;
    await this.installRelease(formerChart, '--set-string', images);
    const customer = await openCustomer(this.url);
    const stop = await orderDuring(customer, () =>
      upgrade(chartFolder, '--set', 'image.tag=').then(allReady),
    );
    assert.doesNotMatch(await kubectl('get', 'pods', '--output', 'jsonpath={..image}'), new RegExp(release));
    await customer.requireCorrectBooks();
    await tristate('verify');
    return stop;
  }

  private async followTutorial(): Promise<string> {
    if (!this.isOwnCluster) return 'skipped, because the memory of this cluster is not limited';
    await this.uninstall();
    return followTutorial();
  }

  /** As Argo CD does, with the Secrets and values of docs/kubernetes.md. */
  private async sync(): Promise<void> {
    await this.uninstall();
    const secrets = 'node bootstrap/tristate.mjs secrets --release shop';
    await run('bash', '-c', `${secrets} | kubectl create --namespace ${namespace} --filename -`);
    const values = '--set secrets.existingKeys=shop-keys,secrets.existingDatabase=shop-database';
    const template = `helm template shop ${chartFolder} --namespace ${namespace} --skip-tests ${values}`;
    const pipe = (verb: string): Promise<string> =>
      run(
        'bash',
        '-c',
        `set -o pipefail; ${template} | kubectl ${verb} --namespace ${namespace} --filename -`,
      );
    await pipe('apply');
    await allReady();
    const before = await pods();
    await pipe('apply');
    await allReady();
    assert.deepEqual(await replaced(before), []);
    await tristate('order');
    await pipe('delete');
  }

  private underLoad(work: () => Promise<unknown>, maxFailedShare = maxFailed.planned): Promise<string> {
    return watchDuring(work, maxFailedShare);
  }
}

async function deletePrimary(...options: string[]): Promise<void> {
  const primary = await findPrimary();
  await kubectl('delete', 'pod', `shop-tristate-${primary}`, ...options);
  await allReady();
  assert.notEqual(await findPrimary(), primary);
}

/** Kubernetes needs up to two minutes to bring a changed Secret to a pod. */
async function hasPassword(pod: string, password: string): Promise<true | undefined> {
  const search = ['grep', '--recursive', '--quiet', password, '/run/tristate/database'];
  return kubectl('exec', pod, '--', ...search).then(
    () => true,
    () => undefined,
  );
}

async function countWorkers(): Promise<number> {
  const { items } = nodesSchema.parse(JSON.parse(await run('kubectl', 'get', 'nodes', '--output', 'json')));
  return items.filter(({ spec }) => spec.taints.every(({ effect }) => effect !== 'NoSchedule')).length;
}

/** None is known while a replica is promoted. */
function findPrimary(): Promise<string> {
  return waitUntil('a primary', deadlineMs, async () => {
    const database = databaseSchema.parse(JSON.parse(await tristate('database', '--json')));
    return database.primary ?? undefined;
  });
}
