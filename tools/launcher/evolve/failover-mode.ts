/**
 * Automatic promotions are suspended during a run. A promotion would lose the slots of the copy, and with asynchronous
 * replicas perhaps confirmed orders. A crashed primary restarts instead, with both.
 */
import { ControlClient } from '#client/control-client.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import { waitFor } from '#client/wait-for.js';
import type { FailoverMode } from '#contract/choices.js';
import { readClusterRecord, writeClusterRecord } from '#database/postgres/cluster-record.js';
import type { PlannedStage } from '../plan.js';
import type { ShopParts } from '../shop-parts.js';
import { readEvolveRecord, updateEvolveRecord } from './evolve-record.js';

const timeoutMs = 30_000;

/** @param stage if it has no database failover, none may be running */
export async function setFailoverMode(
  shop: ShopParts,
  { plan }: PlannedStage,
  mode: FailoverMode,
): Promise<void> {
  const instance = plan.services.find(({ service }) => service === 'database-failover');
  if (instance === undefined) {
    const { clusterRecordPath } = shop.site.state;
    const record = readClusterRecord(clusterRecordPath);
    if (record !== undefined) writeClusterRecord(clusterRecordPath, { ...record, mode });
    return;
  }
  const { database } = new ControlClient(
    new FrontDoorClient(`http://127.0.0.1:${instance.httpPort}`),
    shop.adminToken,
  );
  const set = (): Promise<boolean> => database.setMode(mode).then(() => true);
  // A new instance needs a moment to become the active one.
  if (!(await waitFor(() => set().catch(() => false), { timeoutMs, intervalMs: 200 }))) await set();
}

/** Restores the mode, and removes the run from the record. */
export async function endRecordedRun(shop: ShopParts): Promise<void> {
  const { state } = shop.site;
  const { run } = readEvolveRecord(state);
  if (run === undefined) return;
  if (run.resumesFailover) await setFailoverMode(shop, shop.current, 'hot');
  if (run.step === undefined) updateEvolveRecord(state, { run: undefined });
}
