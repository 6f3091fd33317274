/**
 * Builds the summary of a run: how the run affected customers, and whether the shop works and its data is consistent.
 */
import { ControlClient } from '#client/control-client.js';
import { Failure } from '#client/failure.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import { waitFor } from '#client/wait-for.js';
import type { EvolveOutage, EvolveRun } from '#contract/evolve.js';
import { countTroubledOrders } from '#database/evolve/half-done-orders.js';
import { placementOf } from '../plan/plan.js';
import type { ShopParts } from '../servers/shop-parts.js';
import { stateArgument } from '../state/state-folder.js';
import type { DatabaseWatch } from './database-watch.js';
import { findOldDatabases } from './old-databases.js';
import { describeOtherData, upCommand, upOptionsOf } from './opened-data.js';
import { differencesFromState, readServers } from './running-servers.js';
import { ShopDatabases } from './shop-databases.js';
import { valuesInForce, type StageState } from './stage-state.js';
import { SmokeTest } from './smoke-test.js';

const invariantsWaitMs = 15_000;
/** How long the final checks wait for a restarted primary to accept writes again. */
const recoveryTimeoutMs = 60_000;

interface EndedRun {
  /** The recorded state of the stage that the run has reached. */
  readonly reached: StageState;
  readonly watch: DatabaseWatch;
  readonly beganAt: Date;
  /** How long the shop was down, if the command had to restart it to continue an interrupted run. */
  readonly restartMs: number | undefined;
  /** True if the user has cancelled the run. The slow check of the invariants is then skipped. */
  readonly isCancelled: boolean;
}

/**
 * Adds the measurements and the results of the final checks to `run`. If the shop cannot write, or if its servers
 * differ from the recorded state, that problem is added to the run's error.
 */
export async function summarize(shop: ShopParts, run: EvolveRun, ended: EndedRun): Promise<void> {
  const { state, runOptions } = shop.site;
  const { values } = shop.current;
  const { reached, watch, beganAt, restartMs, isCancelled } = ended;
  const databases = new ShopDatabases(shop);
  run.upCommand = upCommand(state, { upOptions: upOptionsOf(valuesInForce(reached), runOptions) });
  const period = { from: beganAt, to: new Date() };
  const hasActed = run.steps.length > 0 || restartMs !== undefined;
  if (hasActed) {
    run.failedRequests = shop.frontDoor.countFailedRequests();
    shop.frontDoor.keepConnections(true);
    const failure = await findWriteFailure(shop, databases, watch);
    run.canWrite = failure === undefined;
    run.outages = listOutages(run, ended);
    if (failure !== undefined) {
      // A step has usually failed for the same reason.
      addError(
        run,
        run.error?.includes(failure) ? 'The shop cannot write.' : `The shop cannot write. ${failure}`,
      );
      return;
    }
    const differences = await compareServers(shop, databases, run, ended);
    if (differences.length > 0)
      addError(
        run,
        `The servers differ from the record of stage ${values.stage.number}: ${differences.join('; ')}. To see their state:\n` +
          `  npx tristate status${stateArgument(state.path)}`,
      );
  }
  if (!isCancelled) run.invariants = await checkInvariants(shop);
  await databases.during(watch.silence, async () => {
    const shards = placementOf(values).orders;
    run.servers ??= await readServers(shop, databases).catch(() => undefined);
    if (hasActed)
      run.orders = await databases.use((connections) => countTroubledOrders(connections, shards, period));
    run.readOnlyDatabases = await findOldDatabases(shop);
    run.otherData = await describeOtherData(shop);
  });
}

function addError(run: EvolveRun, error: string): void {
  run.error = run.error === undefined ? error : `${run.error}\n${error}`;
}

/**
 * Adds the state of the PostgreSQL servers to `run`. Replicas need a moment to connect to a restarted primary, so only
 * a difference that persists is reported.
 * @returns the differences between the servers and the recorded state of the stage
 */
async function compareServers(
  shop: ShopParts,
  databases: ShopDatabases,
  run: EvolveRun,
  { reached, watch }: EndedRun,
): Promise<string[]> {
  let differences: string[] = [];
  const compare = async (): Promise<void> => {
    run.servers = await readServers(shop, databases);
    differences = differencesFromState(run.servers, reached);
  };
  const areEqual = async (): Promise<boolean> => {
    await databases.during(watch.silence, compare).catch((error: Error) => {
      differences = [`they could not be read (${error.message})`];
    });
    return differences.length === 0;
  };
  await waitFor(areEqual, { timeoutMs: recoveryTimeoutMs, intervalMs: 500 });
  return differences;
}

/** Runs the smoke test. Returns the reason for its failure, or undefined if the shop can write. */
async function findWriteFailure(
  shop: ShopParts,
  databases: ShopDatabases,
  watch: DatabaseWatch,
): Promise<string | undefined> {
  let reason: string | undefined;
  // A `Failure` is final, because the smoke test has already retried until its own timeout. Any other error comes from
  // a primary that is restarting, so try again.
  const isDecided = async (): Promise<boolean> => {
    reason = undefined;
    try {
      await databases.during(watch.silence, () => new SmokeTest(shop, databases, shop.current).proveWrites());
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
