import { setTimeout as delay } from 'node:timers/promises';

import type { EvolveStepView } from '#contract/evolve.js';
import { requireEqual } from '#database/evolve/compare.js';
import { Connections } from '#database/evolve/connections.js';
import { countRows, planCopy, type CopyPlan } from '#database/evolve/copy-plan.js';
import { countSettled, findHalfDone, resumeAll } from '#database/evolve/half-done-orders.js';
import { dropSubscriptions } from '#database/evolve/logical-replication.js';
import { sourcesOf, targetsOf } from '#database/evolve/moves.js';
import { copyRows } from '#database/evolve/stopped-copy.js';
import {
  blockWrites,
  fenceSources,
  fenceTargets,
  liftFences,
  lockTargets,
  openTargets,
} from '#database/evolve/write-fence.js';
import { hasSqlState, sqlState } from '#database/postgres/sql-state.js';
import type { EvolvePhase } from '#protocols/evolve/phases.js';
import { placementOf, type PlannedStage } from '../plan.js';
import { createClusterRoles, createDatabases } from '../postgres/roles.js';
import type { ShopParts } from '../shop-parts.js';
import { readEvolveRecord, updateRecordedRun } from './evolve-record.js';
import { Late, LiveCopy } from './live-copy.js';
import type { PlannedStep } from './plan-steps.js';
import { refuseUsedTargets } from './refusals.js';
import { ShopDatabases } from './shop-databases.js';
import { Succession } from './succession.js';

/** A pause is given up after this time, unless it has reached the switch. `postgres.patience` multiplies it. */
const maxPauseMs = 1_200;
/** Time after which the gates open by themselves, and for their calls outside of a pause. */
const gateTimeoutMs = 6_000;
/** Outside of a pause. */
const catchUpTimeoutMs = 120_000;
/** Time for the clients to give up their idle connections before the first reload of nginx. */
const keepAliveEndMs = 1_000;
/** Rows of each table that are compared again at the switch. A fixed number keeps the pause independent of the data. */
const maxRecomparedRows = 500;
/** The request that began an older PENDING order has ended. */
const abandonedAfterMs = 3_000;
/** The first orders of the new processes are slow, and must not share the CPU with the removal of the copy. */
const firstOrdersMs = 1_500;

type Report = (text: string) => void;

/** The work of each phase of one step. packages/protocols/evolve decides their order, and docs/evolve.md explains them. */
export class StepPhases {
  private readonly databases: ShopDatabases;
  private readonly processes: Succession;
  /** Holds the locks on the sources. */
  private readonly holder: Connections;
  private readonly resumed = new Set<string>();
  private readonly beganAtMs = performance.now();
  private plan: CopyPlan | undefined;
  private copy: LiveCopy | undefined;
  private pausedAtMs: number | undefined;
  /** Applies the tested configuration with which nginx turns to the new processes. */
  private turnFrontDoor: (() => Promise<void>) | undefined;
  private isUnlimited = false;

  /** @param view receives the figures of the step */
  constructor(
    private readonly shop: ShopParts,
    private readonly step: PlannedStep & { readonly next: PlannedStage },
    private readonly view: EvolveStepView,
    private readonly signal: AbortSignal,
  ) {
    this.databases = new ShopDatabases(shop);
    this.processes = new Succession(shop, step.next);
    this.holder = new Connections(this.databases.connect);
  }

  async run(phase: EvolvePhase, report: Report): Promise<void> {
    const work: Record<EvolvePhase, () => Promise<void>> = {
      prepare: () => this.prepare(),
      stop: () => this.stop(report),
      start: () => this.start(report),
      copy: () => this.copyData(report),
      compare: () => this.compare(report),
      pause: () => this.pauseForSwitch(),
      fence: () => this.fence(),
      switch: () => this.recordSwitch(),
      open: () => this.open(),
      'clean-up': () => this.cleanUp(),
    };
    try {
      await work[phase]();
    } catch (error) {
      // The processes of the shop lock their tables in any order.
      const isBlocked = [sqlState.lockNotAvailable, sqlState.deadlockDetected].some((state) =>
        hasSqlState(error, state),
      );
      throw isBlocked ? new Late('A transaction did not end in time.') : error;
    }
  }

  /** Ends a pause without a switch. */
  async release(): Promise<void> {
    await this.holder.close();
    if (this.pausedAtMs === undefined) return;
    await this.processes.changeGates({ state: 'open' }, gateTimeoutMs);
    if (this.step.method === 'live') this.endPause();
  }

  async undo(): Promise<void> {
    const { shop, processes } = this;
    await this.release();
    await this.copy?.close();
    await processes.removeNext();
    await this.databases.endRecordedStep();
    await processes.restartFormer();
    if (processes.from.values.frontDoor.enabled) await shop.frontDoor.serve(processes.from);
    this.endPause();
  }

  private async prepare(): Promise<void> {
    const { shop, step } = this;
    const { state } = shop.site;
    const { databases, members } = step.next.plan;
    shop.frontDoor.keepConnections(false);
    await refuseUsedTargets(shop, step);
    updateRecordedRun(state, { step: { to: step.to.stage.number, moves: step.moves, isSwitched: false } });
    await this.databases.drop(targetsOf(step.moves));
    const added = databases.filter((name) => !shop.current.plan.databases.includes(name));
    if (added.length === 0) return;
    await createDatabases(state, shop.primaryPort, added);
    const names = members.map(({ name }) => name);
    if (names.length > 0)
      await createClusterRoles(state, shop.primaryPort, { services: added, members: names });
  }

  private async stop(report: Report): Promise<void> {
    await this.settleOrders(abandonedAfterMs);
    this.pausedAtMs = performance.now();
    if (this.settlesOrders) {
      await this.processes.changeGates({ state: 'closed', forMs: 10 * gateTimeoutMs }, gateTimeoutMs);
      await this.settleOrders(0);
    }
    await this.processes.stopFormer();
    report('the shop is closed');
  }

  private async start(report: Report): Promise<void> {
    await this.processes.startNext(report, this.signal);
    // A live step does this just before its pause, since idle connections close during a long copy.
    if (this.step.method !== 'live') await this.processes.warmUpNext();
  }

  private async copyData(report: Report): Promise<void> {
    const { shop, holder, step, signal } = this;
    const plan = await this.databases.use(async (connections) => {
      const planned = await planCopy(connections, step.moves);
      await fenceTargets(connections, planned);
      return planned;
    });
    this.plan = plan;
    if (step.method === 'stop-and-copy') {
      await blockWrites(holder, plan, catchUpTimeoutMs);
      await copyRows(holder, plan, (rows) => {
        signal.throwIfAborted();
        report(`${rows.toLocaleString('en-US')} rows`);
      });
      return;
    }
    this.copy = new LiveCopy(shop, plan);
    await this.copy.start(report, signal);
    await this.copy.catchUp(performance.now() + catchUpTimeoutMs, signal);
  }

  /** A live copy is compared in snapshots of the same state, which a short pause provides. */
  private async compare(report: Report): Promise<void> {
    const { plan, copy } = this;
    if (plan === undefined) return;
    if (copy === undefined) await requireEqual(this.holder, plan);
    else {
      await this.databases.use(async (snapshots) => {
        const all = [...plan.sources, ...plan.targets];
        await snapshots.inEach(all, () => 'BEGIN ISOLATION LEVEL REPEATABLE READ');
        await this.approachPause();
        await this.pause();
        await this.blockAndCatchUp(plan, copy);
        await snapshots.inEach(all, () => 'SELECT');
        await this.release();
        await requireEqual(snapshots, plan);
      });
    }
    report('all rows are equal');
  }

  private async pauseForSwitch(): Promise<void> {
    await this.settleOrders(abandonedAfterMs);
    await this.processes.warmUpNext();
    await this.approachPause();
    this.turnFrontDoor = await this.shop.frontDoor.prepareUnlimited(this.step.next);
    await this.pause();
    await this.inTime('The half-done orders', this.settleOrders(0));
  }

  private async fence(): Promise<void> {
    const { plan, copy, holder } = this;
    if (plan === undefined) return;
    if (copy !== undefined) {
      await this.blockAndCatchUp(plan, copy);
      await this.inTime('The comparison', requireEqual(copy.connections, plan, maxRecomparedRows));
      await this.inTime('A reader of the copy', lockTargets(holder, plan, this.leftMs));
    }
    const left = this.settlesOrders ? await findHalfDone(holder, this.formerShards) : [];
    if (left.length > 0) throw new Late(`${left.length} orders stay half done, for example ${left[0]}.`);
  }

  /** The sources become read-only before the record. In the other order, a crash between the two could lose orders. */
  private async recordSwitch(): Promise<void> {
    const { shop, plan, step } = this;
    const { state } = shop.site;
    const { run, readOnly } = readEvolveRecord(state);
    if (run?.step?.isSwitched === true) return;
    const stage = step.to.stage.number;
    if (plan !== undefined && step.method === 'unfenced')
      await this.databases.use((connections) => dropSubscriptions(connections, plan.targets));
    else if (plan !== undefined) await fenceSources(this.holder, plan, stage);
    const left = sourcesOf(step.moves).filter((name) => !step.next.plan.databases.includes(name));
    updateRecordedRun(
      state,
      { stage, step: { to: stage, moves: step.moves, isSwitched: true } },
      { readOnly: [...new Set([...readOnly, ...left])], reachedStage: stage },
    );
  }

  private async open(): Promise<void> {
    const { shop, processes, step, turnFrontDoor } = this;
    // Only the first attempt of a live step has its locks and its tested configuration.
    const isFirst = turnFrontDoor !== undefined;
    this.turnFrontDoor = undefined;
    const targets = targetsOf(step.moves);
    if (isFirst) await openTargets(this.holder, targets);
    else {
      await this.holder.close();
      await this.databases.use((connections) => liftFences(connections, targets));
    }
    if (isFirst) await turnFrontDoor();
    else if (step.to.frontDoor.enabled) await shop.frontDoor.serve(step.next);
    if (step.method === 'live')
      await processes.changeGates({ state: 'forwarding', port: shop.site.port }, gateTimeoutMs);
    this.endPause();
    processes.takeOver();
  }

  private async cleanUp(): Promise<void> {
    const { shop, step, plan, view } = this;
    await Promise.all([this.holder.close(), this.copy?.close()]);
    if (this.copy !== undefined) await delay(firstOrdersMs);
    await shop.frontDoor.awaitFormerWorkers();
    await this.processes.removeFormer();
    if (step.method === 'live') await shop.frontDoor.serve(step.next);
    await this.databases.use(async (connections) => {
      if (plan !== undefined) view.rowsMoved = await countRows(connections, plan);
      if (this.settlesOrders)
        view.halfDoneOrders = await countSettled(connections, this.formerShards, [...this.resumed]);
    });
    await this.databases.endRecordedStep();
  }

  /** Does all that would otherwise lengthen the pause. */
  private async approachPause(): Promise<void> {
    const { shop, copy, plan, signal } = this;
    if (!this.isUnlimited) {
      await delay(Math.max(0, this.beganAtMs + keepAliveEndMs - performance.now()));
      await (
        await shop.frontDoor.prepareUnlimited(shop.current)
      )();
      await shop.frontDoor.awaitFormerWorkers();
      this.isUnlimited = true;
    }
    if (copy === undefined || plan === undefined) return;
    await this.holder.inEach([...plan.sources, ...plan.targets], () => 'SELECT');
    await copy.catchUp(performance.now() + catchUpTimeoutMs, signal);
  }

  private async pause(): Promise<void> {
    this.pausedAtMs = performance.now();
    const forMs = Math.round(gateTimeoutMs * this.step.from.postgres.patience);
    if (!(await this.processes.changeGates({ state: 'closed', forMs }, this.leftMs)))
      throw new Late('The requests in flight did not end in time.');
  }

  private async blockAndCatchUp(plan: CopyPlan, copy: LiveCopy): Promise<void> {
    await this.inTime('The transactions in flight', blockWrites(this.holder, plan, this.leftMs));
    await this.inTime('The copy', copy.catchUp(performance.now() + this.leftMs, this.signal));
  }

  private async inTime(what: string, work: Promise<void>): Promise<void> {
    const isDone = await Promise.race([work.then(() => true), delay(this.leftMs, false, { ref: false })]);
    if (!isDone) throw new Late(`${what} took too long for a pause.`);
  }

  /** Time that the current pause may still take. */
  private get leftMs(): number {
    const endMs = (this.pausedAtMs ?? 0) + maxPauseMs * this.step.from.postgres.patience;
    return Math.max(1, Math.round(endMs - performance.now()));
  }

  private endPause(): void {
    if (this.pausedAtMs === undefined) return;
    this.view.pauseMs = Math.max(this.view.pauseMs, Math.round(performance.now() - this.pausedAtMs));
    this.pausedAtMs = undefined;
  }

  /** Whether the next stage is the first with a coordinator. */
  private get settlesOrders(): boolean {
    const { from, to } = this.step;
    return from.services.coordinator.replicas === 0 && to.services.coordinator.replicas > 0;
  }

  private get formerShards(): readonly string[] {
    return placementOf(this.step.from).orders;
  }

  private async settleOrders(minAgeMs: number): Promise<void> {
    if (!this.settlesOrders) return;
    const ids = await findHalfDone(this.holder, this.formerShards, minAgeMs);
    for (const id of ids) this.resumed.add(id);
    await resumeAll(ids, (id) => this.processes.resumeOrder(id));
  }
}
