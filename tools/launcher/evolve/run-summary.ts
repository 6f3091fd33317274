/** The end of a run: what its customers have noticed, and whether the shop is whole. */
import { ControlClient } from '#client/control-client.js';
import { Failure } from '#client/failure.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import { waitFor } from '#client/wait-for.js';
import type { EvolveOutage, EvolveRun } from '#contract/evolve.js';
import { countTroubledOrders } from '#database/evolve/half-done-orders.js';
import { placementOf } from '../plan.js';
import type { ShopParts } from '../shop-parts.js';
import { applyStoredSettings } from '../stored-settings.js';
import type { OwnValues } from '../values/own-values.js';
import type { DatabaseWatch } from './database-watch.js';
import { findOldDatabases } from './old-databases.js';
import { describeOtherData, upCommand, upOptionsOf } from './opened-data.js';
import { ShopDatabases } from './shop-databases.js';
import { TrialCustomer } from './trial-customer.js';

const invariantsWaitMs = 15_000;
/** Time for a restarted primary to accept writes again. */
const recoveryTimeoutMs = 60_000;

interface EndedRun {
  readonly watch: DatabaseWatch;
  readonly beganAt: Date;
  /** As in the request. */
  readonly restartMs: number | undefined;
  /** The user is waiting for the end, and gets no check of the invariants. */
  readonly isCancelled: boolean;
}

/** Settings such as `postgres.synchronous` belong to processes that keep running, or to their stored data. */
export function applyGivenSettings(shop: ShopParts, { values: own }: OwnValues): Promise<void> {
  const { state, progress } = shop.site;
  const started = { state, values: shop.current.values, own, onLine: (text: string) => progress.line(text) };
  return applyStoredSettings(frontDoorOf(shop), started);
}

/** Adds the figures and checks to the run. If the shop cannot write, that becomes a part of the run's error. */
export async function summarize(shop: ShopParts, run: EvolveRun, ended: EndedRun): Promise<void> {
  const { state, runOptions } = shop.site;
  const { values } = shop.current;
  const { watch, beganAt, restartMs, isCancelled } = ended;
  const databases = new ShopDatabases(shop);
  run.upCommand = upCommand(state, { upOptions: upOptionsOf(values, runOptions) });
  const period = { from: beganAt, to: new Date() };
  const hasActed = run.steps.length > 0 || restartMs !== undefined;
  if (hasActed) {
    run.failedRequests = shop.frontDoor.countFailedRequests();
    shop.frontDoor.keepConnections(true);
    const failure = await findWriteFailure(shop, databases, watch);
    run.canWrite = failure === undefined;
    run.outages = listOutages(run, ended);
    if (failure !== undefined) {
      run.error = `${run.error === undefined ? '' : `${run.error}\n`}The shop cannot write. ${failure}`;
      return;
    }
  }
  if (!isCancelled) run.invariants = await checkInvariants(shop);
  await databases.during(watch.silence, async () => {
    const shards = placementOf(values).orders;
    if (hasActed)
      run.orders = await databases.use((connections) => countTroubledOrders(connections, shards, period));
    run.readOnlyDatabases = await findOldDatabases(shop);
    run.otherData = await describeOtherData(shop);
  });
}

/** @returns the reason why trial orders have failed */
async function findWriteFailure(
  shop: ShopParts,
  databases: ShopDatabases,
  watch: DatabaseWatch,
): Promise<string | undefined> {
  let reason: string | undefined;
  // The trial orders have their own limit. The other errors come from a primary that is restarting.
  const isDecided = async (): Promise<boolean> => {
    reason = undefined;
    try {
      await databases.during(watch.silence, () =>
        new TrialCustomer(shop, databases, shop.current).proveWrites(),
      );
      return true;
    } catch (error) {
      reason = error instanceof Error ? error.message : String(error);
      return error instanceof Failure;
    }
  };
  await waitFor(isDecided, { timeoutMs: recoveryTimeoutMs, intervalMs: 500 });
  return reason;
}

function listOutages({ steps }: EvolveRun, { watch, restartMs }: EndedRun): EvolveOutage[] {
  const closed = steps.filter(({ method, pauseMs }) => method === 'stop-and-copy' && pauseMs > 0);
  return [
    ...(restartMs === undefined ? [] : [{ cause: 'restart', durationMs: restartMs } as const]),
    ...closed.map(({ pauseMs }) => ({ cause: 'step', durationMs: pauseMs }) as const),
    ...watch.readOutages(),
  ];
}

async function checkInvariants(shop: ShopParts): Promise<NonNullable<EvolveRun['invariants']>> {
  const control = new ControlClient(frontDoorOf(shop), shop.adminToken);
  const check = (): ReturnType<typeof control.invariants> => control.invariants(invariantsWaitMs);
  return (
    (await waitFor(() => check().catch(() => undefined), {
      timeoutMs: recoveryTimeoutMs,
      intervalMs: 500,
    })) ?? check()
  );
}

function frontDoorOf({ site }: ShopParts): FrontDoorClient {
  return new FrontDoorClient(`http://127.0.0.1:${site.port}`);
}
