/**
 * Automatic promotions are suspended during a run. A promotion would lose the slots of the copy, and with asynchronous
 * replicas perhaps confirmed orders. A crashed primary restarts instead, with both.
 */
import { ControlClient } from '#client/control-client.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import { waitFor } from '#client/wait-for.js';
import type { FailoverMode } from '#contract/choices.js';
import { sharedCluster } from '#contract/database/cluster-names.js';
import {
  readClusterRecord,
  recordPathOf,
  writeClusterRecord,
  type ClusterRecord,
} from '#database/postgres/cluster-record.js';
import type { PlannedStage } from '../plan.js';
import type { ShopParts } from '../shop-parts.js';
import { readEvolveRecord, updateEvolveRecord } from './evolve-record.js';

const timeoutMs = 30_000;

/** The records of a stage's clusters. A server that has never had replicas has none. */
export function recordsOf({ site }: ShopParts, { plan }: PlannedStage): ClusterRecord[] {
  return plan.clusters.flatMap(
    ({ name }) => readClusterRecord(recordPathOf(site.state.clusterRecordPath, name)) ?? [],
  );
}

/** The database failover of a stage; undefined if it has none. */
export function failoverOf(shop: ShopParts, { plan }: PlannedStage): ControlClient['database'] | undefined {
  const instance = plan.services.find(({ service }) => service === 'database-failover');
  const client = instance && new FrontDoorClient(`http://127.0.0.1:${instance.httpPort}`);
  return client && new ControlClient(client, shop.adminToken).database;
}

/** @param stage if it has no database failover, none may be running */
export async function setFailoverMode(
  shop: ShopParts,
  stage: PlannedStage,
  mode: FailoverMode,
): Promise<void> {
  const failover = failoverOf(shop, stage);
  if (failover === undefined) {
    for (const { name } of stage.plan.clusters) writeFailoverMode(shop, name, mode);
    return;
  }
  const set = (): Promise<boolean> => failover.setMode(mode).then(() => true);
  // A new instance needs a moment to become the active one.
  if (!(await waitFor(() => set().catch(() => false), { timeoutMs, intervalMs: 200 }))) await set();
}

/** For a cluster that no database failover watches. */
export function writeFailoverMode({ site }: ShopParts, cluster: string, mode: FailoverMode): void {
  const path = recordPathOf(site.state.clusterRecordPath, cluster);
  const record = readClusterRecord(path);
  if (record !== undefined) writeClusterRecord(path, { ...record, mode });
}

/** Restores the mode of all clusters, and removes the run from the record. */
export async function endRecordedRun(shop: ShopParts): Promise<void> {
  const { current, site } = shop;
  const { run, isSuspendedInStore } = readEvolveRecord(site.state);
  const resumesInStore = isSuspendedInStore === true && usesStore(current);
  if (run?.resumesFailover === true || resumesInStore) await setFailoverMode(shop, current, 'hot');
  if (resumesInStore) updateEvolveRecord(site.state, { isSuspendedInStore: undefined });
  if (run === undefined) return;
  for (const cluster of run.resumesFailover ? (run.clusters ?? [sharedCluster]) : [])
    if (!current.plan.clusters.some(({ name }) => name === cluster)) writeFailoverMode(shop, cluster, 'hot');
  if (run.step === undefined) updateEvolveRecord(site.state, { run: undefined });
}

/** Whether the database failover of a stage keeps its records in a store. */
export function usesStore({ values: { store, postgres } }: PlannedStage): boolean {
  return postgres.replicas > 0 && (store.replicas > 0 || store.external.length > 0);
}
