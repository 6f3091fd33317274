import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { kubeVersionOption } from '#kube/chart-needs.js';
import type { TestCustomer } from '../../support/customer/test-customer.js';
import { chartFolder } from '../../system/chart/tools.js';
import { waitUntil } from '../../system/e2e/wait-until.js';
import { scaleUpAndDown } from './autoscaling-check.js';
import {
  moveDespiteKills,
  restoreAfterKill,
  returnFromWrongBackup,
  withBackupFolder,
} from './backup-checks.js';
import { CalmChecks } from './calm-checks.js';
import type { Check, Target } from './check.js';
import { helm, kubectl, namespace, pollLater, run, tristate } from './commands.js';
import { upgradeLastRelease } from './last-release-check.js';
import { layoutChecks } from './layout-checks.js';
import { loadChecks } from './load-checks.js';
import { loseRecordWhileServersAreDown } from './lost-record-check.js';
import { useOperatorDatabase } from './operator-database.js';
import { openCustomer, orderDuring } from './order-during.js';
import {
  checkPersistence,
  deleteServersByForce,
  installLaterStageOnOldVolumes,
  loseVolumes,
} from './persistence-check.js';
import { allReady, pods, replaced } from './pods.js';
import { deletePrimary, findPrimary } from './primary.js';
import { withoutProbeKills } from './probe-kills.js';
import { findUrl, installRelease, uninstall } from './release.js';
import { restartUnderLightLoad } from './rolling-restart-check.js';
import { maxFailed, watchDuring } from './watch-during.js';

const deadlineMs = 300_000;

const upgrade = (chart: string, ...args: string[]): Promise<string> =>
  helm('upgrade', 'shop', chart, '--reset-then-reuse-values', '--wait', '--timeout', '10m', ...args);
const overlayOf = (stage: string): string[] => ['--values', path.join(chartFolder, `stages/${stage}.yaml`)];
const rollback = (): Promise<string> => helm('rollback', 'shop', '--wait', '--timeout', '10m');

/** The former stage must not serve its old data. The upgrade that the manual advises brings every order back. */
async function rollBackOverMove(customer: TestCustomer, stage: string): Promise<void> {
  await helm('rollback', 'shop');
  await waitUntil('the refusal of the old database', deadlineMs, async () => {
    const logs = await kubectl('logs', '--selector', 'app.kubernetes.io/component=monolith').catch(String);
    return logs.includes('permission denied for database') || pollLater();
  });
  const { payer, id } = customer.confirmed.findLast(({ kind }) => kind === 'order')!;
  assert.notEqual((await payer.connection.send({ path: `/api/orders/${id}` })).status, 404);
  await upgrade(chartFolder, ...overlayOf(stage));
  await customer.requireCorrectBooks();
}

async function callRedisWithoutPassword(): Promise<void> {
  const redis = ['exec', 'deployment/shop-tristate-redis', '--'];
  assert.match(await kubectl(...redis, 'sh', '-c', 'redis-cli set key value || true'), /NOAUTH/);
}

/** The chart in a namespace of its own, where Pod Security `restricted` is enforced. */
export class ChartChecks {
  constructor(private readonly target: Target) {}

  all(): [Check, ...Check[]] {
    return [
      ['the chart installs, and passes its tests', () => this.install()],
      ['other namespaces reach only the front door', () => this.callFromOutside()],
      ['Redis demands a password', callRedisWithoutPassword],
      ...loadChecks,
      ['one more instance replaces the control plane only', () => this.addInstance()],
      ['a rollback removes the instance', () => this.removeInstance()],
      ['a new version of the chart replaces no pod', () => this.changeVersion()],
      ['a stopped primary is replaced', () => this.replacePrimary()],
      ['services restart one after the other', restartUnderLightLoad],
      ['all database pods are deleted by force, and no order is lost', deleteServersByForce],
      ['stages 8 and 4 replace stage 10 in turn, and are rolled back', () => this.changeStages()],
      ['new database passwords are used without a restart', () => this.changePasswords()],
      ['all invariants hold', () => tristate('verify').then(() => undefined)],
      ['only volumes remain of a removed release', () => uninstall()],
      ...new CalmChecks(this.target).all(),
      ['an order of stage 4 is carried to stages 8 and 10', () => this.evolve(), { installation: false }],
      [
        'a lost failover record is restored from stopped servers',
        () => this.loseRecord(),
        { installation: false },
      ],
      ...layoutChecks({
        install: (...options) => uninstall().then(() => installRelease(chartFolder, ...options)),
        upgrade: (...options) => upgrade(chartFolder, ...options),
        underLoad: (work) => this.underLoad(work, maxFailed.crash),
      }).map(([name, check]): Check => [name, check, { installation: false }]),
      ['an autoscaler adds and removes instances', () => this.autoscale(), { installation: false }],
      [
        'orders of the last release survive the upgrade, and the move onto volumes',
        () => upgradeLastRelease(this.target),
        { installation: false },
      ],
      [
        'persistence: data survives deleted pods and a new installation',
        checkPersistence,
        { installation: false },
      ],
      [
        'persistence: data of an earlier stage keeps a new installation closed',
        installLaterStageOnOldVolumes,
        { installation: false },
      ],
      [
        'persistence: emptied servers sell nothing until a restore',
        () => withBackupFolder(loseVolumes),
        { installation: false },
      ],
      [
        'persistence: an emptied single server sells nothing until a restore',
        () => withBackupFolder(() => loseVolumes(...overlayOf('01-single'))),
        { installation: false },
      ],
      [
        'backup: a killed restore of separate clusters at stage 9 is repeated',
        () =>
          restoreAfterKill(
            ...overlayOf('09-application-split'),
            '--set',
            'postgres.layout=separate,postgres.replicas=1',
          ),
        { installation: false },
      ],
      [
        'backup: the way back from a wrong backup has every order',
        returnFromWrongBackup,
        { installation: false },
      ],
      ['backup: a release moves onto volumes despite kills', moveDespiteKills, { installation: false }],
      ['a second sync of the rendered chart replaces no pod', () => this.sync(), { installation: false }],
      [
        'a PostgreSQL like that of CloudNativePG keeps the data',
        () => uninstall().then(useOperatorDatabase),
        { installation: false },
      ],
    ];
  }

  private install(): Promise<string> {
    return withoutProbeKills(async () => {
      const seconds = await installRelease(chartFolder);
      await helm('test', 'shop');
      return `${(await pods()).length} pods are ready after ${seconds} s`;
    });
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
    const pod = ['visitor', '--restart', 'Never', '--image', 'tristate:0.11.0'];
    await visitor('run', ...pod, '--command', '--', 'node', '--eval', script, ...addresses);
    try {
      await visitor('wait', 'pod/visitor', '--for', 'jsonpath={.status.phase}=Succeeded', '--timeout', '2m');
      const output = await visitor('logs', 'visitor');
      assert.deepEqual(output.match(/(?<=reached )[^.]+/g), ['shop-tristate:8080']);
    } finally {
      await visitor('delete', 'pod', 'visitor');
    }
  }

  private async addInstance(): Promise<string> {
    const before = await pods();
    const figures = await this.underLoad(() => upgrade(chartFolder, '--set', 'services.order.replicas=3'));
    assert.equal((await pods('order')).length, 3);
    assert.deepEqual(await replaced(before), ['shop-tristate-control-plane-1']);
    return figures;
  }

  private async removeInstance(): Promise<string> {
    const figures = await this.underLoad(rollback);
    await waitUntil('the end of the third instance', deadlineMs, async () => {
      return (await pods('order')).length === 2 || pollLater();
    });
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

  private async changeStages(): Promise<void> {
    for (const stage of ['08-database-split', '04-load-balancer']) {
      // Stage 4 keeps only this server.
      if ((await findPrimary()) !== 'postgres-1')
        await tristate('database', 'failover', '--to', 'postgres-1');
      await upgrade(chartFolder, ...overlayOf(stage), '--set', 'evolve.enabled=false');
      await tristate('order');
      await rollback();
      await tristate('order');
    }
  }

  /** In a release of its own, since the later stages must have no data yet. */
  private async evolve(): Promise<string> {
    await uninstall();
    await installRelease(chartFolder, ...overlayOf('04-load-balancer'));
    const customer = await openCustomer(await findUrl());
    const figures: string[] = [];
    for (const stage of ['08-database-split', '10-services']) {
      const stop = await orderDuring(customer, () => upgrade(chartFolder, ...overlayOf(stage)));
      await customer.requireCorrectBooks();
      await tristate('verify');
      figures.push(`to ${stage}, ${stop}`);
      if (stage === '08-database-split') await rollBackOverMove(customer, stage);
    }
    await uninstall();
    return figures.join('; ');
  }

  /** Without a store and without volumes, which would keep the record. */
  private async loseRecord(): Promise<void> {
    await uninstall();
    await installRelease(
      chartFolder,
      ...overlayOf('05-read-write-split'),
      '--set',
      'persistence.enabled=false',
    );
    const customer = await openCustomer(await findUrl());
    // The promotion begins a later epoch than that of a new record.
    await orderDuring(customer, () => deletePrimary());
    await loseRecordWhileServersAreDown();
    await orderDuring(customer, () => findPrimary());
    await customer.requireCorrectBooks();
    await tristate('verify');
  }

  private async autoscale(): Promise<string> {
    await uninstall();
    await installRelease(chartFolder, '--set', 'autoscaling.enabled=true');
    return this.underLoad(scaleUpAndDown);
  }

  /** As Argo CD does, with the Secrets and values of docs/reference/kubernetes.md. */
  private async sync(): Promise<void> {
    await uninstall();
    const secrets = 'node bootstrap/tristate.mjs secrets --release shop';
    await run('bash', '-c', `${secrets} | kubectl create --namespace ${namespace} --filename -`);
    const values = '--set secrets.existingKeys=shop-keys,secrets.existingDatabase=shop-database';
    const template = `helm template shop ${chartFolder} --namespace ${namespace} --skip-tests ${kubeVersionOption} ${values}`;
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

/** Kubernetes needs up to two minutes to bring a changed Secret to a pod. */
async function hasPassword(pod: string, password: string): Promise<true | undefined> {
  const search = ['grep', '--recursive', '--quiet', password, '/run/tristate/database'];
  return kubectl('exec', pod, '--', ...search).then(() => true, pollLater);
}
