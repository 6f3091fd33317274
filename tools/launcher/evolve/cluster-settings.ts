/** Changes the synchronous mode and the failover mode of clusters. */
import { ControlClient } from '#client/control-client.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import { serverName } from '#contract/database/cluster-names.js';
import { readClusterRecord, recordPathOf, writeClusterRecord } from '#database/postgres/cluster-record.js';
import { selectMode } from '#protocols/failover/protection.js';
import type { PlannedStage } from '../plan/plan.js';
import { retrySetUp } from '../supervisor/retry-set-up.js';
import type { ShopParts } from '../servers/shop-parts.js';
import type { Values } from '../plan/topology.js';
import type { SettingsByCluster } from './stage-state.js';

/** Returns a client for the stage's `database-failover` service, or undefined if the stage has no such service. */
export function failoverOf(shop: ShopParts, { plan }: PlannedStage): ControlClient['database'] | undefined {
  const instance = plan.services.find(({ service }) => service === 'database-failover');
  const client = instance && new FrontDoorClient(`http://127.0.0.1:${instance.httpPort}`);
  return client && new ControlClient(client, shop.adminToken).database.asLauncher();
}

/**
 * Returns the settings with automatic promotions turned off, as they are during a run of `evolve`. A promotion would
 * lose the replication slots that the copy uses, and with asynchronous replicas it could lose confirmed orders. A
 * crashed primary is restarted instead, which preserves both the slots and the orders.
 */
export function withoutPromotions(clusters: SettingsByCluster): SettingsByCluster {
  return Object.fromEntries(
    Object.entries(clusters).map(([name, settings]) => [name, { ...settings, failover: 'cold' }]),
  );
}

/** Applies the settings to the stage's clusters by calling the stage's running failover service. Idempotent. */
export async function applyClusterSettings(
  shop: ShopParts,
  stage: PlannedStage,
  settings: SettingsByCluster,
): Promise<void> {
  const failover = failoverOf(shop, stage);
  if (failover === undefined) return;
  // Retry, because a newly started instance of the failover service needs a moment to become active.
  await retrySetUp(async () => {
    const changes = (await failover.readAll()).map(async ({ name, synchronous }) => {
      const wanted = settings[name];
      if (wanted === undefined) return;
      const cluster = failover.of(stage.plan.clusters.length > 1 ? name : undefined);
      // Set the failover mode even if it is unchanged, because this rewrites the cluster's record file. If a step of
      // `evolve` was undone, the next stage's failover service may have left its own settings in that file.
      await cluster.setMode(wanted.failover);
      if (synchronous === wanted.synchronous) return;
      await cluster.setSynchronous(wanted.synchronous);
      shop.site.progress.line(
        `✓ postgres.synchronous of ${serverName(name)} changed from ${synchronous} to ${wanted.synchronous}`,
      );
    });
    await Promise.all(changes);
  });
}

/** Writes the settings directly to a cluster's record file. Use it only if no failover service watches the cluster. */
export function writeClusterSettings({ site }: ShopParts, cluster: string, all: SettingsByCluster): void {
  const path = recordPathOf(site.state.clusterRecordPath, cluster);
  const record = readClusterRecord(path);
  const settings = all[cluster];
  if (record === undefined || settings === undefined) return;
  writeClusterRecord(path, {
    ...record,
    mode: settings.failover,
    ...selectMode(record, settings.synchronous),
  });
}

/** True if the stage's failover service keeps its cluster records in a key-value store (the shop's own, or etcd). */
export function usesStore({ store, postgres }: Values): boolean {
  return postgres.replicas > 0 && (store.replicas > 0 || store.external.length > 0);
}
