import type { EvolveStepView } from '#contract/evolve.js';
import { Connections } from '#database/evolve/connections.js';
import { countRows, planCopy, type CopyPlan } from '#database/evolve/copy-plan.js';
import { countSettled, findHalfDone, resumeAll } from '#database/evolve/half-done-orders.js';
import { sourcesOf, targetsOf } from '#database/evolve/moves.js';
import { fenceSources, fenceTargets, liftFences } from '#database/evolve/write-fence.js';
import { readClusterRecord, recordPathOf } from '#database/postgres/cluster-record.js';
import { placementOf, type PlannedStage } from '../plan.js';
import type { ShopParts } from '../shop-parts.js';
import { openStateFolder } from '../state-folder.js';
import { addedServices } from '../values/declared-services.js';
import { endRecordedStep } from './end-step.js';
import { readEvolveRecord, updateRecordedRun } from './evolve-record.js';
import { withMovedData } from './opened-data.js';
import type { PlannedStep } from './plan-steps.js';
import { replaceDatabases } from './replaced-databases.js';
import { resumeOrder } from './resume-order.js';
import { ShopDatabases } from './shop-databases.js';
import type { SettingsByCluster } from './stage-state.js';
import { Succession } from './succession.js';
import { TrialCustomer } from './trial-customer.js';
import { Late, untilAborted } from './waits.js';

/** The request that began an older PENDING order has ended. */
export const abandonedAfterMs = 3_000;

export interface StepOptions extends PlannedStep {
  readonly next: PlannedStage;
  /** The settings that the clusters of both stages have while the step runs. */
  readonly clusterSettings: SettingsByCluster;
  /** The options with which `up` starts the next stage. They are saved in `evolve.json`. */
  readonly upOptions: string;
  /** Receives the figures of the step. */
  readonly view: EvolveStepView;
  /** The failpoint within the switch. */
  readonly onFenced: () => Promise<void>;
}

/** The work that the three methods have in common. docs/design/evolve.md explains the phases. */
export class StepWork {
  readonly databases: ShopDatabases;
  readonly processes: Succession;
  /** Holds the locks on the sources. */
  readonly holder: Connections;
  /** Has no tables until `closeTargets`, and in a step that moves no data. */
  plan: CopyPlan = { sources: [], targets: [], flows: [], tables: new Map() };
  /** The half-done orders that this step has resumed. */
  private readonly resumed = new Set<string>();
  /** Since when requests wait or fail, by `performance.now()`. */
  pausedAtMs: number | undefined;

  constructor(
    readonly shop: ShopParts,
    readonly step: StepOptions,
  ) {
    this.databases = new ShopDatabases(shop);
    this.processes = new Succession(shop, this.databases, step.next, step.clusterSettings);
    this.holder = new Connections(this.databases.connect);
  }

  /** Records the step, and replaces unused databases of the next stage by empty ones. */
  async prepare(): Promise<void> {
    const { shop, step, databases } = this;
    const { state } = shop.site;
    const needed = step.next.plan.databases;
    shop.frontDoor.keepConnections(false);
    await new TrialCustomer(shop, databases, shop.current).removeOrders();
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
    // An added service needs its keys.
    openStateFolder(
      state.path,
      addedServices(step.to).map(([name]) => name),
    );
    await untilAborted(this.processes.createDatabases(), databases.signal);
  }

  /** Empties the targets, and closes them for all writers but the copy. */
  async closeTargets(): Promise<void> {
    await this.databases.use(async (connections) => {
      this.plan = await planCopy(connections, this.step.moves);
      await fenceTargets(connections, this.plan);
    });
  }

  /** Resumes the PENDING orders of at least this age, if the next stage is the first with a coordinator. */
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

  /** The sources become read-only before the record. In the other order, a crash between the two could lose orders. */
  async fenceAndRecordSwitch(): Promise<void> {
    const { state } = this.shop.site;
    const step = readEvolveRecord(state).run?.step;
    if (step === undefined || step.isSwitched) return;
    updateRecordedRun(state, { step: { ...step, isSwitching: true } });
    await fenceSources(this.holder, this.plan, step.to);
    await this.step.onFenced();
    this.recordSwitch();
  }

  /** The point of no return. Idempotent. */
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

  /** Opens the targets, and turns nginx to the new processes. Idempotent. */
  async openNextSide(): Promise<void> {
    const { shop, step } = this;
    await this.holder.close();
    await this.databases.use((connections) => liftFences(connections, targetsOf(step.moves)));
    if (step.to.frontDoor.enabled) await shop.frontDoor.serve(step.next);
  }

  /** Stops the old processes, takes the figures of the step, and removes its traces. Idempotent. */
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

  /** Idempotent. */
  async undo(): Promise<void> {
    const { shop, databases, processes } = this;
    await this.holder.close();
    // Customers come first: after a failure within the switch, some sources are read-only.
    await databases.use((connections) => liftFences(connections, this.plan.sources));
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

  /** The former shards if the next stage is the first with a coordinator, and otherwise none. */
  get shardsToSettle(): readonly string[] {
    const { from, to } = this.step;
    const getsCoordinator = from.services.coordinator.replicas === 0 && to.services.coordinator.replicas > 0;
    return getsCoordinator ? placementOf(from).orders : [];
  }
}
