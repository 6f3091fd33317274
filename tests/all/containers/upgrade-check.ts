import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';
import { ControlClient } from '#client/control-client.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import { waitUntil } from '../../system/e2e/wait-until.js';
import { buildRelease } from '../../system/releases/build-release.js';
import { lastRelease } from '../../system/releases/read-surface.js';
import { openCustomer, orderDuring } from '../cluster/order-during.js';
import { backUp, restore, saveAsFormerly, withBackupFile } from './backups.js';
import { Containers, type ContainersOptions } from './containers.js';
import { engineFolder } from './engine.js';
import { buildFromOutput } from './image.js';
import { works } from './run.js';
import type { Steps } from './steps.js';

const deadlineMs = 120_000;

/** Starts the last release, and then follows docs/guide/upgrading.md while a customer orders. */
export async function checkUpgrade(steps: Steps, options: ContainersOptions): Promise<void> {
  const { engine } = options;
  const checkout = buildRelease(lastRelease, path.join(engineFolder, 'releases'));
  const image = `tristate:${lastRelease}`;
  buildFromOutput(engine, image, checkout);
  const former = new Containers({
    ...options,
    checkout,
    version: lastRelease,
    files: ['docker-compose.yml'],
  });
  const current = new Containers({ ...options, project: former.project });
  steps.containers = current;
  try {
    await steps.run('the last release starts', () => former.up());
    await steps.run('the upgrade keeps every confirmed order, and the backups from before it open', () =>
      withBackupFile(async (file) => {
        const earlier = await openCustomer(former.url, { usesSession: false });
        assert.equal((await earlier.order()).status, 'CONFIRMED');
        await backUp(former, file);
        saveAsFormerly(former, 'postgres-2', `${file}.tar.gz`);
        const figures = await upgrade(current);
        for (const backup of [`${file}.tar.gz`, file]) {
          await restore(current, backup);
          await earlier.requireCorrectBooks();
        }
        await earlier.during(() => waitForReplicas(current), { pauseMs: 250 });
        await earlier.requireCorrectBooks();
        return figures;
      }),
    );
  } finally {
    await steps.run('the upgraded shop is removed', () => [current, former].forEach((one) => one.down()));
    works('docker', ['image', 'rm', image], engine.environment);
  }
}

async function upgrade(containers: Containers): Promise<string> {
  const control = openControl(containers);
  // The worst case: a promotion during the restart would be allowed to lose orders.
  await control.database.setSynchronous('none');
  const { epoch } = (await control.database.poll()) ?? {};
  const customer = await openCustomer(containers.url);
  // `Containers.up` would block the customer, who runs in this process.
  const [program, ...args] = containers.commandLine('up', '--detach');
  const figures = await orderDuring(customer, () => promisify(execFile)(program, args));
  await customer.requireCorrectBooks();
  await waitForReplicas(containers);
  assert.equal((await control.database.poll())?.epoch, epoch);
  const verdict = await waitUntil('a verdict on the invariants', deadlineMs, () =>
    control.invariants(0).catch(() => undefined),
  );
  assert.ok(verdict.ok);
  assert.match(containers.execute('redis', 'redis-cli', 'dbsize'), /^NOAUTH/);
  return figures;
}

async function waitForReplicas(containers: Containers): Promise<void> {
  const { database } = openControl(containers);
  await waitUntil('two replicas under flush', deadlineMs, async () => {
    const cluster = await database.poll();
    const replicas = cluster?.members.filter(({ role }) => role === 'replica');
    return (cluster?.synchronous === 'flush' && replicas?.length === 2) || undefined;
  });
}

function openControl(containers: Containers): ControlClient {
  const token = containers.read('control-plane', '/run/tristate/secrets/admin-token');
  return new ControlClient(new FrontDoorClient(containers.url), token);
}
