import type { HeartbeatConfig } from '../config.js';
import type { Logger } from '#service-kit/logging/logger.js';
import { canaryName } from '#contract/canaries.js';
import type { ListedMember } from '#contract/membership/listed-members.js';
import { asConfigured, type BalancingView, type Shedding, type View } from '#contract/membership/view.js';
import { OutlierDetector } from '#protocols/balancing/outlier-detector.js';
import { fullWeight } from '#protocols/balancing/strategy.js';
import { defaultMembership, membershipFor, tickMs } from '#protocols/failure-detector/defaults.js';
import type { DetectorName } from '#protocols/failure-detector/detector.js';
import type { Heartbeat } from '#protocols/failure-detector/member.js';
import {
  Membership,
  type DrainRefusal,
  type MembershipEffect,
  type MembershipEvent,
  type ProbeAnswer,
} from '#protocols/failure-detector/membership.js';
import type { AuditLog } from './audit-log.js';
import type { BalancedMember } from './balancing-settings.js';

/** Source of weights. Without it, all members get a full share. */
export interface BalancingSource {
  view(): BalancingView & { readonly eject?: boolean };
  /** 100 is a full share. */
  weightOf(member: string): number;
}

const evenly: BalancingSource = { view: () => asConfigured, weightOf: () => fullWeight };

interface ServiceMembersOptions {
  readonly heartbeat: HeartbeatConfig;
  /** Time after the start in which no member changes its state. */
  readonly warmUpMs?: number;
  /** Checks directly whether a process is up. It responds within a limited time. */
  readonly probe: (httpAddress: string) => Promise<ProbeAnswer>;
  readonly audit: AuditLog;
  readonly logger: Logger;
  readonly balancing?: BalancingSource;
  /** Current setting of load shedding. Call `publish` after each change. */
  readonly shedding?: () => Shedding;
  /** Monotonic. */
  readonly nowMs?: () => number;
  /** Start time of this control plane, in epoch milliseconds. */
  readonly epoch?: number;
}

/** Runs the membership core: provides the time, makes its probes, and publishes changes. */
export class ServiceMembers {
  readonly epoch: number;
  private readonly membership: Membership;
  private readonly outliers = new OutlierDetector();
  private readonly nowMs: () => number;
  private readonly timer: NodeJS.Timeout;
  private readonly listeners = new Set<() => void>();
  private balancing: BalancingSource;
  private version = 0;
  private published = '';
  /** Whether the view may differ from the published one, although no member has changed its state. */
  private isChanging = true;

  constructor(private readonly options: ServiceMembersOptions) {
    const {
      heartbeat,
      warmUpMs = defaultMembership.warmUpMs,
      nowMs = () => performance.now(),
      epoch = Date.now(),
      balancing = evenly,
    } = options;
    this.nowMs = nowMs;
    this.epoch = epoch;
    this.balancing = balancing;
    this.membership = new Membership(membershipFor({ ...heartbeat, warmUpMs }), nowMs());
    this.timer = setInterval(() => this.handle({ kind: 'tick', atMs: this.nowMs() }), tickMs);
    this.timer.unref();
    this.publish();
  }

  get detector(): DetectorName {
    return this.membership.detector;
  }

  /** Sets the source of weights. Call `publish` after each of its changes. */
  balanceBy(balancing: BalancingSource): void {
    this.balancing = balancing;
    this.publish();
  }

  beat(heartbeat: Heartbeat): void {
    this.isChanging ||= this.membership.changesView(heartbeat);
    this.handle({ kind: 'beat', atMs: this.nowMs(), heartbeat });
    this.ejectOutliers(heartbeat);
  }

  streamLost(name: string, incarnation: number): void {
    this.handle({ kind: 'stream-lost', atMs: this.nowMs(), name, incarnation });
  }

  /** Takes a member out of traffic, or back into it. */
  drain(name: string, draining: boolean): DrainRefusal | undefined {
    const refusal = this.membership.checkDrain(name);
    if (refusal === 'unknown-member' || (draining && refusal !== undefined)) return refusal;
    const isSo = this.membership
      .view(this.nowMs())
      .some((one) => one.name === name && one.draining === draining);
    if (isSo) return undefined;
    this.options.audit.add('admin', draining ? 'member-drained' : 'member-undrained', { name });
    this.handle({ kind: 'drain', atMs: this.nowMs(), name, draining });
    return undefined;
  }

  switchDetector(detector: DetectorName): void {
    if (detector === this.detector) return;
    this.options.audit.add('admin', 'detector-switched', { before: this.detector, after: detector });
    this.handle({ kind: 'detector', atMs: this.nowMs(), detector });
  }

  view(): View {
    const nowMs = this.nowMs();
    const members = this.membership.view(nowMs).map((member) => ({
      ...member,
      weight: this.balancing.weightOf(member.name),
      ejected: this.outliers.isEjected(member.name),
    }));
    const settled = this.membership.isSettled(nowMs);
    const { epoch, version, detector } = this;
    const shedding = this.options.shedding?.() ?? '';
    return { epoch, version, settled, members, detector, balancing: this.balancing.view(), shedding };
  }

  /** Members as input for the weights. The load of dead, drained, ejected or starting members does not count. */
  balanced(): BalancedMember[] {
    const shares = new Map(this.membership.view(this.nowMs()).map((one) => [one.name, one.slowStartShare]));
    return this.membership
      .list()
      .map(({ latest: { name, service, load, canaryPercent }, state, draining }) => ({
        name,
        // Treat the canaries as a separate service. They get a fixed share of the requests, so their load cannot be
        // compared with the load of the stable instances.
        service: canaryPercent === undefined ? service : canaryName(service),
        load,
        isSettled: state === 'alive' && !draining && !this.outliers.isEjected(name) && shares.get(name) === 1,
      }));
  }

  report(): ListedMember[] {
    const nowMs = this.nowMs();
    const views = new Map(this.view().members.map((member) => [member.name, member]));
    return this.membership.list().flatMap((member) => {
      const { latest, periodic, phi, sinceMs } = member;
      const { load, inFlight, eventLoopLagMs, version, incarnation } = latest;
      const view = views.get(latest.name);
      if (view === undefined) return [];
      return {
        ...view,
        sinceMs: Math.round(nowMs - sinceMs),
        phi: Math.round(phi.phi(nowMs) * 100) / 100,
        missedBeats: periodic.missed(nowMs),
        ...{ load: Math.round(load * 100) / 100, inFlight, eventLoopLagMs, version, incarnation },
        detectors: { periodic: periodic.suspects(nowMs), phi: phi.suspects(nowMs) },
      };
    });
  }

  /** @returns the function that removes the listener */
  onChange(listener: () => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  close(): void {
    clearInterval(this.timer);
    // Responds to waiting callers, so that they do not delay the end of the process.
    for (const listener of this.listeners) listener();
    this.listeners.clear();
  }

  /** Sends the view to all listeners if it has changed. */
  publish(): void {
    const { members, settled, detector, balancing, shedding } = this.view();
    this.isChanging = !settled || members.some(({ slowStartShare }) => slowStartShare < 1);
    const content = JSON.stringify([members, settled, detector, balancing, shedding]);
    if (content === this.published) return;
    this.published = content;
    this.version += 1;
    for (const listener of this.listeners) listener();
  }

  private ejectOutliers({ name, served = 0, failed = 0 }: Heartbeat): void {
    const isOn = this.balancing.view().eject === true;
    if (isOn) this.outliers.record(name, { served, failed }, this.nowMs());
    const candidates = (isOn ? this.membership.list() : [])
      .filter(({ state, draining }) => (state === 'alive' || state === 'suspect') && !draining)
      .map(({ latest }) => latest);
    const changes = this.outliers.evaluate(candidates, this.nowMs());
    for (const { name: member, isEjected, why } of changes)
      this.options.logger.warn(
        { member, why },
        isEjected ? 'a member was ejected' : 'a member is back in the traffic',
      );
    if (changes.length > 0) this.publish();
  }

  private handle(event: MembershipEvent): void {
    const effects = this.membership.handle(event);
    for (const effect of effects) this.execute(effect);
    // Most heartbeats change nothing. The next tick publishes the rest.
    const mayDiffer = event.kind === 'tick' ? this.isChanging : event.kind !== 'beat';
    if (mayDiffer || effects.length > 0) this.publish();
  }

  private execute(effect: MembershipEffect): void {
    const { name } = effect;
    if (effect.kind === 'transition') {
      const { to, why } = effect;
      const level = to === 'dead' || to === 'suspect' ? 'warn' : 'info';
      this.options.logger[level](
        { member: name, state: to, why, detector: this.detector },
        'a member changed',
      );
      return;
    }
    const { incarnation, httpAddress } = effect;
    void this.options.probe(httpAddress).then((answer) => {
      this.handle({ kind: 'probed', atMs: this.nowMs(), name, incarnation, answer });
    });
  }
}
