import { setTimeout as delay } from 'node:timers/promises';

import { Failure } from '#client/failure.js';
import {
  waitingPrefix,
  type DeleteOldReply,
  type DeleteOldRequest,
  type EvolveReply,
  type EvolveRequest,
  type EvolveRun,
  type EvolveStepView,
  type Refusal,
} from '#contract/evolve.js';
import { phasesOf, type EvolveFailpoint, type EvolveMethod } from '#protocols/evolve/phases.js';
import type { DetachedOptions } from '../supervisor/detach.js';
import { isAlive } from '../system/process-table.js';
import type { ShopParts } from '../servers/shop-parts.js';
import type { ShopValuesOptions } from '../servers/shop-values.js';
import { stateArgument } from '../state/state-folder.js';
import { noOwnValues, type OwnValues } from '../plan/values/own-values.js';
import { applyClusterSettings, withoutPromotions } from './cluster-settings.js';
import { DatabaseWatch } from './database-watch.js';
import { readEvolveRecord, stateOf, updateEvolveRecord } from './evolve-record.js';
import { LiveStep } from './live-step.js';
import { deleteOldDatabases } from './old-databases.js';
import { describeOtherData, upOptionsOf } from './opened-data.js';
import { planRun, type PlannedRun } from './plan-run.js';
import { planNextStage, type PlannedStep } from './plan-steps.js';
import {
  refuseExperimentalRun,
  refuseExternalServers,
  refuseLowerStage,
  refuseUnfinishedRun,
  refuseUnsafeSteps,
} from './refusals.js';
import { restoreState } from './restore-state.js';
import { runStep, type StepMethod } from './run-step.js';
import { summarize } from './run-summary.js';
import { readStageState, valuesInForce } from './stage-state.js';
import { joinOwnValues } from './stage-values.js';
import { StepWork } from './step-work.js';
import { StopAndCopyStep } from './stop-and-copy-step.js';
import { UnfencedStep } from './unfenced-step.js';

export interface EvolverOptions {
  /** The options that selected the shop's values at its start. */
  readonly values: ShopValuesOptions;
  /** True if the method `unfenced`, which loses orders, is allowed. Only an experiment's temporary shop allows it. */
  readonly allowsUnfenced: boolean;
  readonly restart: DetachedOptions | undefined;
  /** Called when the processes of the shop have changed. */
  readonly onChange: () => void;
}

interface CheckedRun extends PlannedRun {
  readonly ownObjects: string[];
}

const methods: Record<EvolveMethod, new (work: StepWork) => StepMethod> = {
  live: LiveStep,
  'stop-and-copy': StopAndCopyStep,
  unfenced: UnfencedStep,
};

/** How long a shutdown of the shop waits for a cancelled step to end. */
const cancelTimeoutMs = 6_000;

/**
 * Moves a running shop to a later stage. One execution of `evolve` is a run. A run has one step for each stage on the
 * way, and each step consists of phases (packages/protocols/evolve/phases.ts). A step that moves data copies it from
 * the old stage's databases, the sources, to the new stage's databases, the targets. Its point of no return is the
 * switch, after which the targets have the current data.
 *
 * This class runs inside the launcher, so a run continues if the command that requested it is killed.
 */
export class Evolver {
  private run: EvolveRun | undefined;
  private request: EvolveRequest | undefined;
  private watch: DatabaseWatch | undefined;
  /** The chart values that the user has passed to `up`, or to any run that has completed at least one step. */
  own: OwnValues;
  private beganAtMs = 0;
  private cancelling = new AbortController();
  private ended: Promise<void> = Promise.resolve();
  /** True while a request is being checked, a run is in progress, or old databases are being deleted. */
  isBusy = false;
  private isStopping = false;
  private isStopped = false;

  constructor(
    private readonly shop: ShopParts,
    private readonly options: EvolverOptions,
  ) {
    this.own = options.values.own ?? noOwnValues;
  }

  /** Checks the request, and starts the run in the background. Use `read` to follow the progress of the run. */
  async begin(request: EvolveRequest): Promise<EvolveReply> {
    if (this.isBusy) return this.join(request);
    this.isBusy = true;
    try {
      const checked = await this.check(request);
      const { steps, notices, ownObjects } = checked;
      const from = this.stage;
      const totals = { rowsMoved: 0, maxPauseMs: 0, durationMs: 0, readOnlyDatabases: [] };
      const plan = { from, to: request.to, stage: from, steps: steps.map(viewOf), notices, ownObjects };
      const run: EvolveRun = { state: 'planned', ...plan, ...totals };
      if (request.dryRun === true) return { ...run, otherData: await describeOtherData(this.shop) };
      this.run = Object.assign(run, { state: 'running' });
      this.request = request;
      this.beganAtMs = performance.now();
      this.cancelling = new AbortController();
      this.ended = this.perform(run, checked, request);
      return this.read();
    } catch (error) {
      return { refused: messageOf(error) };
    } finally {
      this.isBusy = this.run?.state === 'running';
    }
  }

  read(): EvolveReply {
    const { run } = this;
    if (run === undefined) return { refused: 'This shop has not evolved since its start.' };
    const [blocker] = this.watch?.blockers ?? [];
    const withBlocker = (step: EvolveStepView): EvolveStepView => ({
      ...step,
      phases: step.phases.map((phase) =>
        phase.state === 'running'
          ? { ...phase, detail: `${waitingPrefix}${blocker}`, isHeldUp: true }
          : phase,
      ),
    });
    return {
      ...run,
      steps: blocker === undefined ? run.steps : run.steps.map(withBlocker),
      stage: this.stage,
      rowsMoved: run.steps.reduce((sum, { rowsMoved }) => sum + rowsMoved, 0),
      maxPauseMs: Math.max(0, ...run.steps.map(({ pauseMs }) => pauseMs)),
      durationMs: run.state === 'running' ? Math.round(performance.now() - this.beganAtMs) : run.durationMs,
    };
  }

  cancel(): EvolveReply {
    this.cancelling.abort();
    return this.read();
  }

  async stop(): Promise<void> {
    this.isStopping = true;
    this.cancel();
    await Promise.race([this.ended, delay(cancelTimeoutMs, undefined, { ref: false })]);
    this.isStopped = true;
  }

  async deleteOldDatabases(request: DeleteOldRequest): Promise<DeleteOldReply> {
    const { shop } = this;
    if (shop.site.external !== undefined && request?.setAside === undefined) return { deleted: [] };
    if (this.isBusy) return this.refuseAsBusy('The shop is evolving.');
    this.isBusy = true;
    try {
      refuseExternalServers(shop);
      refuseUnfinishedRun(shop);
      return {
        ...(await deleteOldDatabases(shop, request)),
        otherData: await describeOtherData(shop),
      };
    } catch (error) {
      return { refused: messageOf(error) };
    } finally {
      this.isBusy = false;
      this.options.onChange();
    }
  }

  private get stage(): number {
    return this.shop.current.values.stage.number;
  }

  /**
   * Lets a new `evolve` command show the progress of the current run. This is allowed only if the new command asks for
   * the same stage, and the previous command that showed the progress has exited. Refuses every other request.
   */
  private join({ to, follower, dryRun }: EvolveRequest): EvolveReply {
    const { request } = this;
    const isOrphan = this.run?.state === 'running' && this.follower === undefined;
    if (!isOrphan || request?.to !== to || dryRun === true)
      return this.refuseAsBusy(`Another \`evolve\` to stage ${request?.to} runs on this shop.`);
    if (follower !== undefined) this.request = { ...request, follower };
    return this.read();
  }

  /**
   * The process of the `evolve` command that shows the latest run's progress, or undefined if that process has exited.
   */
  private get follower(): EvolveRequest['follower'] {
    const follower = this.request?.follower;
    return follower !== undefined && isAlive(follower) ? follower : undefined;
  }

  /**
   * Refuses a request while `evolve` is busy. If no run is in progress, `evolve` is only checking another request or
   * deleting old databases. Both end soon, so the refusal is then marked as temporary, and the command retries instead
   * of failing.
   * @param ofRun the reason to give if a run is in progress
   */
  private refuseAsBusy(ofRun: string): Refusal {
    const { follower, run } = this;
    if (run?.state !== 'running')
      return { refused: 'Another `evolve` checks its steps, or deletes old databases.', isTemporary: true };
    const advice =
      follower === undefined
        ? `To follow it to its end:\n  npx tristate evolve${stateArgument(this.shop.site.state.path)} --to ${run.to}`
        : `Wait for its end, or cancel it:\n  kill -INT ${follower.pid}`;
    return { refused: `${ofRun} ${advice}` };
  }

  private async check(request: EvolveRequest): Promise<CheckedRun> {
    const { to, method } = request;
    const { shop, options, own } = this;
    refuseExternalServers(shop);
    if (to < this.stage) refuseLowerStage(shop, to);
    if (!options.allowsUnfenced) refuseExperimentalRun(shop, { to, method });
    const { state, runOptions } = shop.site;
    const current = readStageState(state, shop.current.values);
    const planned = planRun(current, { ...options.values, own, state: state.path, runOptions }, request);
    const { steps } = planned;
    return { ...planned, ownObjects: steps.length > 0 ? await refuseUnsafeSteps(shop, steps) : [] };
  }

  /** Takes the steps of a run, and adds the summary. It never rejects: an error is stored in `run.error`. */
  private async perform(run: EvolveRun, planned: PlannedRun, request: EvolveRequest): Promise<void> {
    const { shop } = this;
    const { own: ahead, restartMs } = request;
    const fail = (error: unknown): void => void (run.error ??= messageOf(error));
    const beganAt = new Date();
    const watch = new DatabaseWatch(shop);
    this.watch = watch;
    try {
      if (restartMs === undefined) shop.frontDoor.forgetFailedRequests();
      if (planned.steps.length > 0) {
        await this.takeSteps(run, planned, watch, ahead).catch(fail);
        if (!this.isStopped) await restoreState(shop, stateOf(planned, this.stage).clusters).catch(fail);
      }
      this.options.onChange();
      const reached = stateOf(planned, this.stage);
      const isCancelled = this.cancelling.signal.aborted;
      if (!this.isStopping) await summarize(shop, run, { reached, watch, beganAt, restartMs, isCancelled });
    } catch (error) {
      fail(error);
    }
    watch.close();
    this.watch = undefined;
    if (run.error !== undefined)
      shop.site.progress.line(`! evolve has ended at stage ${this.stage}: ${run.error}`);
    run.durationMs = Math.round(performance.now() - this.beganAtMs);
    run.state = run.error === undefined ? 'done' : 'failed';
    this.isBusy = false;
  }

  private async takeSteps(
    run: EvolveRun,
    { steps, states }: PlannedRun,
    watch: DatabaseWatch,
    ahead: OwnValues | undefined,
  ): Promise<void> {
    const { shop } = this;
    const { state, progress, runOptions } = shop.site;
    const own = joinOwnValues(this.own, ahead);
    const { restart } = this.options;
    updateEvolveRecord(state, {
      run: { stage: run.from, to: run.to, states, earlier: this.own, ahead, restart },
    });
    for (const [index, view] of run.steps.entries()) {
      const planned = steps[index] as PlannedStep;
      const [before, after] = [stateOf({ states }, view.from), stateOf({ states }, view.to)];
      // The failover services of both stages may watch the same cluster, and must agree on its settings. So a cluster
      // that both stages use keeps its old settings until the old failover service has stopped.
      const staying = before.values.postgres.replicas > 0 ? before.clusters : {};
      const clusterSettings = withoutPromotions({ ...after.clusters, ...staying });
      await applyClusterSettings(shop, shop.current, clusterSettings);
      const work = new StepWork(shop, {
        ...planned,
        next: await planNextStage(shop, planned.to),
        clusterSettings,
        upOptions: upOptionsOf(valuesInForce(after), runOptions),
        view,
        onSourcesBlocked: () => this.reach('evolve.switch.fenced'),
      });
      const { status, error } = await runStep({
        method: new methods[planned.method](work),
        databases: work.databases,
        watch,
        view,
        signal: this.cancelling.signal,
        reach: (point) => this.reach(point),
        isSwitched: () => readEvolveRecord(state).run?.stage === view.to,
        isStopped: () => this.isStopped,
      });
      if (this.stage === view.to) this.own = own;
      if (status !== 'done') throw new Failure(error ?? status);
      progress.line(`✓ evolved to stage ${view.to} (${view.name})`);
    }
  }

  /**
   * Called at each failpoint of a step. Injects the fault that `--fault` has requested for this failpoint, at most
   * once.
   */
  private async reach(point: EvolveFailpoint): Promise<void> {
    const { request, shop } = this;
    this.options.onChange();
    if (request?.fault?.point !== point) return;
    const { fault, ...rest } = request;
    this.request = rest;
    if (fault.action === 'error') throw new Failure(`The fault at ${point} has failed this phase.`);
    if (fault.action === 'kill-launcher') process.kill(process.pid, 'SIGKILL');
    const [cluster] = shop.current.plan.clusters;
    if (cluster !== undefined) await shop.site.supervisor.kill(shop.clusters.primaryOf(cluster).name);
  }
}

function viewOf({ from, to, method, moves }: PlannedStep): EvolveStepView {
  return {
    from: from.stage.number,
    to: to.stage.number,
    name: to.stage.name,
    method,
    moves: moves.map((move) => ({ context: move.context, from: [...move.from], to: [...move.to] })),
    phases: phasesOf(method, moves.length > 0).map((name) => ({
      name,
      state: 'waiting',
      detail: '',
      durationMs: 0,
    })),
    rowsMoved: 0,
    pauseMs: 0,
    halfDoneOrders: { finished: 0, cancelled: 0 },
  };
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
