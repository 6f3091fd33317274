import type { z } from 'zod';
import type { serverReportSchema } from '#contract/database/schemas.js';
import { Problem } from '#contract/errors/problem.js';
import {
  decideStart,
  mustBeReplaced,
  type Decision,
  type FolderState,
} from '#protocols/failover/decide-start.js';
import { protectionOf, relyOnPrimary } from '#protocols/failover/protection.js';
import { EmptyServers } from './domain/empty-servers.js';
import type { FailoverController } from './failover-controller.js';

export type ServerReport = z.infer<typeof serverReportSchema>;

/** Longer than under the launcher, because the containers of a small cluster recover more slowly. */
const cloneAfterMs = 8_000;

/** Decides for the scripts that run the servers in containers, from the facts that each script reports. */
export class ServerOrders {
  private readonly empty: EmptyServers;
  /** Epoch that began because all servers had lost their data. */
  private emptyEpoch: number | undefined;
  /** Primary in the record, and the time since when. */
  private named = { primary: '', sinceMs: 0 };

  constructor(
    private readonly controller: Pick<FailoverController, 'record' | 'isActive' | 'observation' | 'remember'>,
    private readonly members: readonly string[],
  ) {
    this.empty = new EmptyServers(members);
  }

  isEmpty(member: string): boolean {
    return this.empty.has(member, performance.now());
  }

  /**
   * Returns the record for a member as lines of KEY=VALUE, with an `action` if the report has a `state`.
   * @throws Problem `upstream-unavailable` if the report changes the record, which cannot be written now
   */
  async answer(member: string, report: ServerReport): Promise<string> {
    this.empty.report(member, report.data === 'yes', performance.now());
    const beginsAnew = await this.beginsAnew();
    if (this.mayHaveRunAlone(member, report)) await this.relyOnPrimary();
    const { epoch, primary, phase, mode, synchronous, cloneOrders, setAsideOrders } = this.controller.record;
    if (primary !== this.named.primary) this.named = { primary, sinceMs: performance.now() };
    const orders = {
      epoch,
      primary,
      phase,
      mode,
      synchronous,
      'clone-order': cloneOrders[member] ?? 0,
      'set-aside-order': setAsideOrders?.[member] ?? 0,
      create: beginsAnew ? 'yes' : 'no',
      replicated: member === primary && this.isReplicated() ? 'yes' : 'no',
      ...(report.state !== undefined && { action: this.decide(member, report) }),
    };
    return Object.entries(orders)
      .map(([key, value]) => `${key}=${value}\n`)
      .join('');
  }

  private decide(member: string, report: ServerReport): Decision | 'run' | 'stop' {
    const { record } = this.controller;
    const folder: FolderState = {
      exists: report.data === 'yes',
      isStandby: report.standby === 'yes',
      executedCloneOrder: report['clone-order'],
    };
    if (report.state === 'running') return mustBeReplaced(member, record, folder) ? 'stop' : 'run';
    return decideStart({
      member,
      record,
      folder,
      hasCrashed: report.state === 'crashed',
      quickDeaths: report['quick-deaths'],
      heldMs: report['held-seconds'] * 1_000,
      liveOthers: report.others,
      hasFailover: true,
      primaryForMs: performance.now() - this.named.sinceMs,
      cloneAfterMs,
      isEmptyEverywhere: this.empty.areAll(performance.now()),
    });
  }

  /**
   * True if the primary may have writes from a stage without replicas. Such a stage has no database failover either, and
   * only the primary's volume remembers it. So a new database failover assumes such a stage if the first replica that it
   * meets has a new container. A replica starts only after this answer, and so cannot be promoted earlier.
   */
  private mayHaveRunAlone(member: string, report: ServerReport): boolean {
    const { controller, members } = this;
    const { primary } = controller.record;
    if (report.data === 'no') return false;
    if (member === primary && report['ran-alone'] === 'yes') return true;
    const hasMetReplica = members.some(
      (name) => name !== primary && controller.observation(name) !== undefined,
    );
    return report.first === 'yes' && report.standby === 'yes' && !hasMetReplica;
  }

  private async relyOnPrimary(): Promise<void> {
    const { controller } = this;
    try {
      // The record of an instance that is not active may be outdated.
      if (!controller.isActive) throw new Error('No instance is active');
      if (protectionOf(controller.record) === 'primary-only') return;
      await controller.remember(
        (record) => ({ synchronousReplicas: relyOnPrimary(record) }),
        'the primary may have run without replicas',
      );
    } catch (cause) {
      throw new Problem('upstream-unavailable', 'The record of the database cluster cannot be written now', {
        cause,
      });
    }
  }

  /** True if a replica has caught up with the primary, and the record no longer relies on the primary alone. */
  private isReplicated(): boolean {
    const { record } = this.controller;
    const attached = this.controller.observation(record.primary)?.sending.attached ?? [];
    return (
      protectionOf(record) !== 'primary-only' && attached.some(({ name }) => this.members.includes(name))
    );
  }

  /**
   * True if all servers have lost their data after the first epoch. A new epoch then tells all processes that earlier
   * writes are lost.
   */
  private async beginsAnew(): Promise<boolean> {
    const { controller } = this;
    const { epoch } = controller.record;
    if (epoch === 1 || !this.empty.areAll(performance.now())) {
      this.emptyEpoch = undefined;
      return false;
    }
    if (this.emptyEpoch !== epoch) {
      await controller.remember(
        {
          epoch: epoch + 1,
          phase: 'steady',
          synchronousReplicas: [],
          cloneOrders: {},
          setAsideOrders: undefined,
        },
        'all servers have lost their data',
      );
      this.emptyEpoch = controller.record.epoch;
    }
    return true;
  }
}
