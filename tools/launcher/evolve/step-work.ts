import type { EvolveStepView } from '#contract/evolve.js';
import { Connections } from '#database/evolve/connections.js';
import { countRows, planCopy, type CopyPlan } from '#database/evolve/copy-plan.js';
import { countSettled, findHalfDone, resumeAll } from '#database/evolve/half-done-orders.js';
import { sourcesOf, targetsOf } from '#database/evolve/moves.js';
import { blockSourceWrites, blockTargetWrites, removeWriteBlocks } from '#database/evolve/write-block.js';
import { readClusterRecord, recordPathOf } from '#database/postgres/cluster-record.js';
import { placementOf, type PlannedStage } from '../plan/plan.js';
import type { ShopParts } from '../servers/shop-parts.js';
import { openStateFolder } from '../state/state-folder.js';
import { addedServices } from '../plan/values/declared-services.js';
import { endRecordedStep } from './end-step.js';
import { readEvolveRecord, updateRecordedRun } from './evolve-record.js';
import { withMovedData } from './opened-data.js';
import type { PlannedStep } from './plan-steps.js';
import { replaceDatabases } from './replaced-databases.js';
import { resumeOrder } from './resume-order.js';
import { ShopDatabases } from './shop-databases.js';
import type { SettingsByCluster } from './stage-state.js';
import { Succession } from './succession.js';
import { SmokeTest } from './smoke-test.js';
import { Late, untilAborted } from './waits.js';

/** A PENDING order older than this counts as abandoned, because the request that placed it has timed out by then. */
export const abandonedAfterMs = 3_000;

export interface StepOptions extends PlannedStep {
  readonly next: PlannedStage;
  /** The settings that the clusters of both stages have while the step runs. */
  readonly clusterSettings: SettingsByCluster;
  /** The options with which `up` starts the next stage. They are saved in `evolve.json`. */
  readonly upOptions: string;
  /** The progress that the user sees. The step adds its measurements, such as the number of moved rows. */
  readonly view: EvolveStepView;
  /** The failpoint in the middle of the switch: the sources are read-only, but the switch is not recorded yet. */
  readonly onSourcesBlocked: () => Promise<void>;
}

/** The operations that all three methods of `evolve` share. docs/how-it-works/evolve.md explains the phases. */
export class StepWork {
  readonly databases: ShopDatabases;
  readonly processes: Succession;
  /** The connections whose open transactions hold the table locks. Closing the connections releases the locks. */
  readonly holder: Connections;
  /** The tables to copy. The plan is empty until `closeTargets` has run, and stays empty if the step moves no data. */
  plan: CopyPlan = { sources: [], targets: [], flows: [], tables: new Map() };
  /** The ids of the PENDING orders that this step has resumed. */
  private readonly resumed = new Set<string>();
  /** The `performance.now()` at which the shop stopped serving requests, or undefined while it serves them. */
  pausedAtMs: number | undefined;

  constructor(
    readonly shop: ShopParts,
    readonly step: StepOptions,
  ) {
    this.databases = new ShopDatabases(shop);
    this.processes = new Succession(shop, this.databases, step.next, step.clusterSettings);
    this.holder = new Connections(this.databases.connect);
  }

  /**
   * Deletes unused leftover databases of the next stage, records the step in `evolve.json`, and creates empty
   * databases.
   */
  async prepare(): Promise<void> {
    const { shop, step, databases } = this;
    const { state } = shop.site;
    const needed = step.next.plan.databases;
    shop.frontDoor.keepConnections(false);
    await new SmokeTest(shop, databases, shop.current).removeOrders();
    step.view.kept = await replaceDatabases(databases, step);
    const targets = targetsOf(step.moves);
    const recorded = {
      to: step.to.stage.number,
      moves: step.moves,
      isSwitched: false,
      addedDatabases: needed.filter((name) => !databases.known.includes(name) && !targets.includes(name)),
      grownClusters: shop.current.plan.clusters
        .map(({ name }) => name)
        .filter((name) => readClusterRecord(recordPathOf(state.clusterRecordPath, name)) === undefined),
    };
    updateRecordedRun(state, { step: recorded });
    // Create the secrets of the user-added services that the next stage runs.
    openStateFolder(
      state.path,
      addedServices(step.to).map(([name]) => name),
    );
    await untilAborted(this.processes.createDatabases(), databases.signal);
  }

  /** Empties the target tables, and installs a write block that lets only the copy write to them. */
  async closeTargets(): Promise<void> {
    await this.databases.use(async (connections) => {
      this.plan = await planCopy(connections, this.step.moves);
      await blockTargetWrites(connections, this.plan);
    });
  }

  /**
   * Resumes the PENDING orders that are at least `minAgeMs` old, so that they are finished or cancelled. This is needed
   * only before the first stage with a coordinator, because the coordinator would have no record of these orders.
   */
  async settleOrders(minAgeMs: number): Promise<void> {
    const ids = await findHalfDone(this.holder, this.shardsToSettle, minAgeMs);
    for (const id of ids) this.resumed.add(id);
    await resumeAll(ids, (id) =>
      untilAborted(resumeOrder(this.shop, this.processes.from, id), this.databases.signal),
    );
  }

  async requireSettledOrders(): Promise<void> {
    const left = await findHalfDone(this.holder, this.shardsToSettle);
    if (left.length > 0) throw new Late(`${left.length} orders stay half done, for example ${left[0]}.`);
  }

  /**
   * Makes the sources read-only, and then records the switch. If the switch were recorded first, a crash in between
   * would leave the old processes writing orders to the sources, and those orders would be lost.
   */
  async blockSourcesAndRecordSwitch(): Promise<void> {
    const { state } = this.shop.site;
    const step = readEvolveRecord(state).run?.step;
    if (step === undefined || step.isSwitched) return;
    updateRecordedRun(state, { step: { ...step, isSwitching: true } });
    await blockSourceWrites(this.holder, this.plan, step.to);
    await this.step.onSourcesBlocked();
    this.recordSwitch();
  }

  /** Records the switch in `evolve.json`, which is the step's point of no return. Idempotent. */
  recordSwitch(): void {
    const { shop, step } = this;
    const record = readEvolveRecord(shop.site.state);
    const recorded = record.run?.step;
    if (recorded === undefined || recorded.isSwitched) return;
    const left = sourcesOf(step.moves).filter((name) => !step.next.plan.databases.includes(name));
    updateRecordedRun(
      shop.site.state,
      { stage: recorded.to, step: { ...recorded, isSwitched: true } },
      {
        readOnly: [...new Set([...record.readOnly, ...left])],
        reachedStage: recorded.to,
        data: withMovedData(record.data ?? [], step),
      },
    );
  }

  /** Removes the targets' write blocks, and makes nginx route to the new processes. Idempotent. */
  async openNextSide(): Promise<void> {
    const { shop, step } = this;
    await this.holder.close();
    await this.databases.use((connections) => removeWriteBlocks(connections, targetsOf(step.moves)));
    if (step.to.frontDoor.enabled) await shop.frontDoor.serve(step.next);
  }

  /** Stops the old processes, counts the moved rows and resumed orders, and removes the replication. Idempotent. */
  async cleanUp(): Promise<void> {
    const { shop, databases, processes } = this;
    const { view } = this.step;
    await this.holder.close();
    await shop.frontDoor.awaitFormerWorkers();
    await processes.removeFormer();
    await databases.visit(this.plan.sources, () =>
      databases.use(async (connections) => {
        view.rowsMoved = await countRows(connections, this.plan);
        view.halfDoneOrders = await countSettled(connections, this.shardsToSettle, [...this.resumed]);
      }),
    );
    await endRecordedStep(shop, databases);
    await processes.stopFormerClusters();
  }

  /** Rolls back a step that has not switched: removes what it created, and restores the old stage. Idempotent. */
  async undo(): Promise<void> {
    const { shop, databases, processes } = this;
    await this.holder.close();
    // Make the sources writable first, so that customers can order again. A failed switch may have left some read-only.
    await databases.use((connections) => removeWriteBlocks(connections, this.plan.sources));
    await processes.removeNext();
    const kept = await endRecordedStep(shop, databases);
    if (kept.length > 0) this.step.view.kept = kept;
    await processes.restartFormer();
    if (processes.from.values.frontDoor.enabled) await shop.frontDoor.serve(processes.from);
    this.endPause();
  }

  endPause(): void {
    const { view } = this.step;
    if (this.pausedAtMs === undefined) return;
    view.pauseMs = Math.max(view.pauseMs, Math.round(performance.now() - this.pausedAtMs));
    this.pausedAtMs = undefined;
  }

  /** The old stage's order shards if the next stage is the first with a coordinator. Empty for every other step. */
  get shardsToSettle(): readonly string[] {
    const { from, to } = this.step;
    const getsCoordinator = from.services.coordinator.replicas === 0 && to.services.coordinator.replicas > 0;
    return getsCoordinator ? placementOf(from).orders : [];
  }
}
