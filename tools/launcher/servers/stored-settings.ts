import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { describeAsynchronous } from '#client/cluster-notices.js';
import { ControlClient } from '#client/control-client.js';
import type { FrontDoorClient } from '#client/front-door-client.js';
import { retrySetUp } from '../supervisor/retry-set-up.js';
import { dataFolderOf, readJson, writeJson, type StateFolder } from '../state/state-folder.js';
import { valueAt, type Mapping } from '../plan/values/mapping.js';
import type { Values } from '../plan/values/values.js';

/** A value that an operator can also change at run time, and that the shop then keeps in its data. */
interface StoredSetting {
  readonly path: string;
  readonly running: string | boolean;
  /** The setting of a shop that was never given this value. */
  readonly initial: string | boolean;
  readonly apply: () => Promise<unknown>;
}

interface StartedWith {
  readonly state: StateFolder;
  readonly values: Values;
  /** From --values and --set. */
  readonly own: Mapping;
  readonly onLine: (text: string) => void;
}

/**
 * Makes values take effect on existing data. A value replaces the stored setting if the user has passed it, or if it has
 * changed since the last start. Otherwise the operator's setting stays, and a notice says so.
 */
export async function applyStoredSettings(client: FrontDoorClient, started: StartedWith): Promise<void> {
  // After a crash, no database failover is active until the lease of the earlier one has expired.
  await retrySetUp(() => applyOnce(client, started));
}

async function applyOnce(
  client: FrontDoorClient,
  { state, values, own, onLine }: StartedWith,
): Promise<void> {
  const control = new ControlClient(client, readFileSync(state.adminTokenPath, 'utf8').trim());
  const file = join(dataFolderOf(state), 'applied-values.json');
  const applied = (readJson(file) ?? {}) as Mapping;
  const settings = await Promise.all([ofDatabase(control, values), ofControlPlane(control, values)]);
  for (const { path, running, initial, apply } of settings.flat()) {
    const wanted = valueAt(values, path) as string | boolean;
    const isRequested = valueAt(own, path) !== undefined || wanted !== (applied[path] ?? initial);
    applied[path] = wanted;
    if (running === wanted) continue;
    if (isRequested) {
      await apply();
      onLine(`✓ ${path} changed from ${running} to ${wanted}`);
    } else
      onLine(
        `! ${path} stays ${running}, as it was set in an earlier run. To change it: --set ${path}=${wanted}`,
      );
  }
  writeJson(file, applied);
  if (values.postgres.replicas === 0) return;
  for (const notice of describeAsynchronous(await control.database.readAll())) onLine(`! ${notice}`);
}

async function ofDatabase({ database }: ControlClient, { postgres }: Values): Promise<StoredSetting[]> {
  if (postgres.replicas === 0) return [];
  const clusters = await database.readAll();
  // An operator can give each cluster its own modes.
  const running = (key: 'mode' | 'synchronous'): string =>
    [...new Set(clusters.map((cluster) => cluster[key]))].join(' and ');
  return [
    {
      path: 'postgres.failover',
      running: running('mode'),
      initial: 'hot',
      apply: () => database.asLauncher().setMode(postgres.failover),
    },
    {
      path: 'postgres.synchronous',
      running: running('synchronous'),
      initial: 'flush',
      apply: () => database.asLauncher().setSynchronous(postgres.synchronous),
    },
  ];
}

async function ofControlPlane(control: ControlClient, values: Values): Promise<StoredSetting[]> {
  if (values.services['control-plane'].replicas === 0) return [];
  const [balancing, { settings }] = await Promise.all([control.balancing.read(), control.settings.read()]);
  const { overload, ...otherSettings } = settings;
  return [
    ...(['frontDoor', 'grpc', 'adaptive', 'eject'] as const).map((key) => ({
      path: `balancing.${key}`,
      running: balancing[key] ?? false,
      initial: key === 'adaptive' || key === 'eject' ? false : 'round-robin',
      apply: () => control.balancing.change({ [key]: values.balancing[key] }),
    })),
    {
      path: 'overload.enabled',
      running: overload?.enabled ?? values.overload.enabled,
      initial: true,
      apply: () => control.settings.replace(otherSettings),
    },
  ];
}
