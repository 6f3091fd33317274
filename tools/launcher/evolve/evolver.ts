import { setTimeout as delay } from 'node:timers/promises';

import { ControlClient } from '#client/control-client.js';
import { Failure } from '#client/failure.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import { waitFor } from '#client/wait-for.js';
import type { EvolveReply, EvolveRequest, EvolveRun, EvolveStepView } from '#contract/evolve.js';
import { readClusterRecord } from '#database/postgres/cluster-record.js';
import { phasesOf, type EvolveFailpoint } from '#protocols/evolve/phases.js';
import type { DetachedOptions } from '../detach.js';
import { isAlive } from '../process-table.js';
import { findShopUser } from '../shop-lock.js';
import type { ShopParts } from '../shop-parts.js';
import { stateArgument } from '../state-folder.js';
import type { Values } from '../topology.js';
import { readEvolveRecord, updateEvolveRecord } from './evolve-record.js';
import { endRecordedRun, setFailoverMode } from './failover-mode.js';
import { planNextStage, planSteps, type PlannedStep } from './plan-steps.js';
import { refuseUnsafeSteps } from './refusals.js';
import { runStep } from './run-step.js';
import { ShopDatabases } from './shop-databases.js';
import { StepPhases } from './step-phases.js';

export interface EvolverOptions {
  readonly valuesOf: (stage: number) => Values;
  /** Only the own shop of an experiment may lose orders. */
  readonly allowsUnfenced: boolean;
  readonly restart: DetachedOptions | undefined;
  /** Called when the processes of the shop have changed. */
  readonly onChange: () => void;
}

const invariantsWaitMs = 15_000;
/** Time for a restarted primary to accept writes again. */
const recoveryTimeoutMs = 60_000;
/** Time that the stop of the shop waits for a cancelled step. */
const cancelTimeoutMs = 6_000;

/** Takes a running shop to a later stage. It works in the launcher, so a run outlives the command that began it. */
export class Evolver {
  private run: EvolveRun | undefined;
  private request: EvolveRequest | undefined;
  private beganAtMs = 0;
  private cancelling = new AbortController();
  private ended: Promise<void> = Promise.resolve();
  /** From the checks of a request to the end of its run. */
  isBusy = false;
  private isStopped = false;

  constructor(
    private readonly shop: ShopParts,
    private readonly options: EvolverOptions,
  ) {}

  /** Resolves when the run has begun. */
  async begin(request: EvolveRequest): Promise<EvolveReply> {
    if (this.isBusy) return this.join(request);
    this.isBusy = true;
    try {
      if (this.shop.site.external !== undefined)
        return { refused: 'A shop with --external cannot evolve. The chart can: see docs/kubernetes.md.' };
      const steps = await this.check(request);
      const from = this.stage;
      const totals = { rowsMoved: 0, maxPauseMs: 0, durationMs: 0, readOnlyDatabases: [] };
      const run: EvolveRun = {
        state: 'planned',
        from,
        to: request.to,
        stage: from,
        steps: steps.map(viewOf),
        ...totals,
      };
      if (request.dryRun === true) return run;
      this.run = Object.assign(run, { state: 'running' });
      this.request = request;
      this.beganAtMs = performance.now();
      this.cancelling = new AbortController();
      this.ended = this.perform(run, steps);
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
    return {
      ...run,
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
    this.cancel();
    await Promise.race([this.ended, delay(cancelTimeoutMs, undefined, { ref: false })]);
    this.isStopped = true;
  }

  async deleteOldDatabases(): Promise<{ deleted: readonly string[] } | { refused: string }> {
    const { site, current } = this.shop;
    const { run, readOnly, reachedStage } = readEvolveRecord(site.state);
    if (this.isBusy || run !== undefined)
      return { refused: 'The shop is evolving. Wait for the end of that run.' };
    if (current.plan.databases.some((name) => readOnly.includes(name)))
      return {
        refused: `Stage ${this.stage} has these databases open. Start stage ${reachedStage}, and delete them there.`,
      };
    await new ShopDatabases(this.shop).drop(readOnly);
    updateEvolveRecord(site.state, { readOnly: [] });
    return { deleted: readOnly };
  }

  private get stage(): number {
    return this.shop.current.values.stage.number;
  }

  private join({ to, follower, dryRun }: EvolveRequest): EvolveReply {
    const { request } = this;
    const isOrphan =
      this.run?.state === 'running' && request?.follower !== undefined && !isAlive(request.follower);
    if (!isOrphan || request.to !== to || dryRun === true) {
      const other = this.run?.state === 'running' ? ` to stage ${request?.to}` : '';
      return { refused: `Another \`evolve\`${other} runs on this shop. Wait for its end.` };
    }
    if (follower !== undefined) this.request = { ...request, follower };
    return this.read();
  }

  private async check({ to, method = 'live' }: EvolveRequest): Promise<PlannedStep[]> {
    const { shop, options, stage } = this;
    const at = stateArgument(shop.site.state.path);
    if (to < stage)
      throw new Failure(
        `The shop is at stage ${stage}, and evolves only to later stages. \`npx tristate down${at}\` and ` +
          `\`npx tristate up${at} --stage ${to}\` open the data that stage ${to} has.`,
      );
    if (method === 'unfenced' && !options.allowsUnfenced)
      throw new Failure(
        'The method `unfenced` loses orders. Only an experiment may use it, in a shop of its own.',
      );
    const user = findShopUser(shop.site.state);
    if (user !== undefined && user.run !== 'load' && !options.allowsUnfenced)
      throw new Failure(`\`${user.run}\` runs on this shop (process ${user.pid}). Wait for its end.`);
    const steps = planSteps(shop.current.values, to, method, options.valuesOf);
    if (steps.length > 0) await refuseUnsafeSteps(shop, steps);
    return steps;
  }

  /** Never rejects. */
  private async perform(run: EvolveRun, steps: readonly PlannedStep[]): Promise<void> {
    const { shop } = this;
    const { state, progress } = shop.site;
    const fail = (error: unknown): void => void (run.error ??= messageOf(error));
    if (steps.length > 0) {
      await this.takeSteps(run, steps).catch(fail);
      if (!this.isStopped) await endRecordedRun(shop).catch(fail);
    }
    try {
      run.readOnlyDatabases = [...readEvolveRecord(state).readOnly];
      if (!this.isStopped && !this.cancelling.signal.aborted) run.invariants = await this.checkInvariants();
      shop.frontDoor.keepConnections(true);
    } catch (error) {
      fail(error);
    }
    if (run.error !== undefined) progress.line(`! evolve has ended at stage ${this.stage}: ${run.error}`);
    run.durationMs = Math.round(performance.now() - this.beganAtMs);
    run.state = run.error === undefined ? 'done' : 'failed';
    this.isBusy = false;
  }

  private async takeSteps(run: EvolveRun, steps: readonly PlannedStep[]): Promise<void> {
    const { shop, options } = this;
    const { state, progress } = shop.site;
    const { signal } = this.cancelling;
    const mode = readClusterRecord(state.clusterRecordPath)?.mode ?? steps.at(-1)?.to.postgres.failover;
    const { restart } = options;
    updateEvolveRecord(state, {
      run: { stage: run.from, to: run.to, resumesFailover: mode === 'hot', restart },
    });
    await setFailoverMode(shop, shop.current, 'cold');
    for (const [index, view] of run.steps.entries()) {
      const planned = steps[index] as PlannedStep;
      const next = await planNextStage(shop, planned.to);
      const { status, error } = await runStep({
        phases: new StepPhases(shop, { ...planned, next }, view, signal),
        view,
        signal,
        reach: (point) => this.reach(point),
        isSwitched: () => readEvolveRecord(state).run?.stage === view.to,
        isStopped: () => this.isStopped,
      });
      if (status !== 'done') throw new Failure(error ?? status);
      progress.line(`✓ evolved to stage ${view.to} (${view.name})`);
    }
  }

  private async reach(point: EvolveFailpoint): Promise<void> {
    const { request, shop } = this;
    this.options.onChange();
    if (request?.fault?.point !== point) return;
    const { fault, ...rest } = request;
    this.request = rest;
    if (fault.action === 'error') throw new Failure(`The fault at ${point} has failed this phase.`);
    if (fault.action === 'kill-launcher') process.kill(process.pid, 'SIGKILL');
    const { supervisor } = shop.site;
    await supervisor.kill(supervisor.planned().find(({ port }) => port === shop.primaryPort)?.name ?? '');
  }

  private async checkInvariants(): Promise<NonNullable<EvolveRun['invariants']>> {
    const { site, adminToken } = this.shop;
    this.options.onChange();
    const control = new ControlClient(new FrontDoorClient(`http://127.0.0.1:${site.port}`), adminToken);
    const check = (): ReturnType<typeof control.invariants> => control.invariants(invariantsWaitMs);
    return (
      (await waitFor(() => check().catch(() => undefined), {
        timeoutMs: recoveryTimeoutMs,
        intervalMs: 500,
      })) ?? check()
    );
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
