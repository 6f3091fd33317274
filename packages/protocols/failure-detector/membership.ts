import { assertNever } from '../assert.js';
import type { DetectorName } from './detector.js';
import { Deaths } from './flap-damping.js';
import { Member, type DetectorOptions, type Heartbeat } from './member.js';
import type { MemberState, MemberView } from './member-view.js';
import { slowStartShare } from './slow-start.js';

export interface MembershipOptions extends DetectorOptions {
  readonly intervalMs: number;
  readonly detector: DetectorName;
  /** Number of direct probes without a response that evict a silent member. */
  readonly probes: number;
  /** The same for a member whose stream broke. A broken stream alone does not evict it. */
  readonly probesAfterLoss: number;
  /** Minimal share of a service's members that stay in traffic, whatever the detector reports. */
  readonly keepShare: number;
  readonly slowStartMs: number;
  /** Time without a new member, after which a new control plane begins to judge: the members have to connect first. */
  readonly warmUpMs: number;
  /** Maximum time between two ticks. After a longer one the control plane itself was paused. */
  readonly asleepMs: number;
  /** Time after which a dead member is removed from the list. */
  readonly forgetMs: number;
}

/** Result of a probe. refused: the machine responded that the port is closed, which a pause cannot cause. */
export type ProbeAnswer = 'answered' | 'silent' | 'refused';

export type MembershipEvent =
  | { readonly kind: 'beat'; readonly atMs: number; readonly heartbeat: Heartbeat }
  | {
      readonly kind: 'stream-lost';
      readonly atMs: number;
      readonly name: string;
      readonly incarnation: number;
    }
  | {
      readonly kind: 'probed';
      readonly atMs: number;
      readonly name: string;
      readonly incarnation: number;
      readonly answer: ProbeAnswer;
    }
  | { readonly kind: 'drain'; readonly atMs: number; readonly name: string; readonly draining: boolean }
  | { readonly kind: 'detector'; readonly atMs: number; readonly detector: DetectorName }
  | { readonly kind: 'tick'; readonly atMs: number };

export type MembershipEffect =
  /** Request for a probe. The runtime reports the result with `probed`, within its timeout. */
  | {
      readonly kind: 'probe';
      readonly name: string;
      readonly incarnation: number;
      readonly httpAddress: string;
    }
  /** `left` and `forgotten` members are no longer in the list. */
  | {
      readonly kind: 'transition';
      readonly name: string;
      readonly to: MemberState | 'left' | 'forgotten';
      readonly why: string;
    };

export type DrainRefusal = 'unknown-member' | 'last-member';

/**
 * Members and their availability. It evaluates heartbeats, and probes suspected members directly, as SWIM
 * does (Das, Gupta and Motivala, DSN 2002, section 3.1). A member is evicted if its port is closed, or if it
 * did not respond to its probes.
 *
 * A killed process is therefore detected within one round trip, and a slow one has all the time that the
 * detector allows. A broken stream only leads to a probe, but a refused connection is proof. After a pause of
 * the control plane itself, no member is evicted (local health in Lifeguard: Dadgar, Phillips and Currey, DSN
 * 2018).
 */
export class Membership {
  private readonly members = new Map<string, Member>();
  private readonly deaths: Deaths;
  private detectorName: DetectorName;
  private tickedAtMs: number;
  private wasSettled = false;
  /** Time of the latest new member; at first the start time of the control plane. */
  private joinedAtMs: number;

  constructor(
    private readonly options: MembershipOptions,
    private readonly startedAtMs: number,
  ) {
    this.detectorName = options.detector;
    this.deaths = new Deaths(options.intervalMs);
    this.tickedAtMs = startedAtMs;
    this.joinedAtMs = startedAtMs;
  }

  get detector(): DetectorName {
    return this.detectorName;
  }

  /** Whether every member had enough time to connect to the control plane. */
  isSettled(nowMs: number): boolean {
    const { warmUpMs } = this.options;
    const isQuiet = nowMs - this.joinedAtMs >= warmUpMs;
    return this.wasSettled || isQuiet || nowMs - this.startedAtMs >= warmUpMs * maxWarmUps;
  }

  list(): readonly Member[] {
    return [...this.members.values()];
  }

  view(nowMs: number): MemberView[] {
    return this.list().map((member) => {
      const { state, draining, latest } = member;
      const { name, service, httpAddress, grpcAddress, rpcAddress, overloaded, canaryPercent } = latest;
      const addresses = { httpAddress, grpcAddress, rpcAddress };
      const slowStartShare = this.slowStartShare(member, nowMs);
      const canary = canaryPercent !== undefined && { canaryPercent };
      return { name, service, ...addresses, state, draining, slowStartShare, overloaded, ...canary };
    });
  }

  /** Whether a heartbeat differs from the previous one in a field that the view shows. */
  changesView(heartbeat: Heartbeat): boolean {
    const latest = this.members.get(heartbeat.name)?.latest;
    return viewedFields.some((field) => heartbeat[field] !== latest?.[field]);
  }

  /** Whether a member may be drained: its service needs another available member. */
  checkDrain(name: string): DrainRefusal | undefined {
    const member = this.members.get(name);
    if (member === undefined || member.state === 'dead') return 'unknown-member';
    const others = this.list().filter(
      (one) => one !== member && one.latest.service === member.latest.service && isServing(one),
    );
    return others.length === 0 ? 'last-member' : undefined;
  }

  handle(event: MembershipEvent): MembershipEffect[] {
    switch (event.kind) {
      case 'beat':
        return this.beat(event.heartbeat, event.atMs);
      case 'stream-lost':
        return this.streamLost(event.name, event.incarnation, event.atMs);
      case 'probed':
        return this.probed(event);
      case 'drain': {
        const member = this.members.get(event.name);
        if (member !== undefined) member.draining = event.draining;
        return [];
      }
      case 'detector':
        this.detectorName = event.detector;
        return [];
      case 'tick':
        return this.tick(event.atMs);
      default:
        return assertNever(event);
    }
  }

  private beat(heartbeat: Heartbeat, atMs: number): MembershipEffect[] {
    const { name, incarnation, leaving } = heartbeat;
    const known = this.members.get(name);
    // A late heartbeat of an earlier process with the same name. An incarnation is a time of the wall clock, so a
    // lower one may also be the successor of a process that has fallen silent.
    if (known?.state === 'alive' && incarnation < known.latest.incarnation) return [];
    if (known === undefined || incarnation !== known.latest.incarnation)
      return this.join(heartbeat, known, atMs);
    const silenceMs = atMs - known.lastBeatAtMs;
    known.beat(heartbeat, atMs);
    if (leaving) return known.state === 'leaving' ? [] : this.change(known, 'leaving', 'it ends', atMs);
    switch (known.state) {
      case 'alive':
        return [];
      case 'suspect':
        return this.change(known, 'alive', 'it beats again', atMs);
      case 'leaving':
        return this.change(known, 'alive', 'it stays after all', atMs);
      case 'dead':
        return this.recover(known, silenceMs, atMs);
      default:
        return assertNever(known.state);
    }
  }

  private join(heartbeat: Heartbeat, before: Member | undefined, atMs: number): MembershipEffect[] {
    const member = new Member(heartbeat, this.options, atMs);
    this.members.set(heartbeat.name, member);
    if (before === undefined) this.joinedAtMs = atMs;
    if (before !== undefined && before.state !== 'dead' && before.state !== 'leaving')
      this.deaths.recordDeath(heartbeat.name, atMs);
    if (heartbeat.leaving) return this.change(member, 'leaving', 'it ends', atMs);
    // A member that failed repeatedly must run for some time first.
    if (this.deaths.steadyMs(heartbeat.name, atMs) > 0) {
      member.become('dead', atMs);
      member.steadySinceMs = atMs;
      return [transition(member, 'it was started again, and has died too often')];
    }
    // For a new control plane, all members are new.
    if (this.isSettled(atMs)) member.slowStartAtMs = atMs;
    return [transition(member, before === undefined ? 'it joined' : 'it was started again')];
  }

  /**
   * A dead member sends heartbeats again. It must do so without interruption for some time, which grows with
   * the number of its failures.
   */
  private recover(member: Member, silenceMs: number, atMs: number): MembershipEffect[] {
    const { intervalMs } = this.options;
    if (member.steadySinceMs === undefined || silenceMs > intervalMs * toleratedIntervals)
      member.steadySinceMs = atMs;
    const neededMs = Math.max(this.deaths.steadyMs(member.latest.name, atMs), steadyIntervals * intervalMs);
    if (atMs - member.steadySinceMs < neededMs) return [];
    member.slowStartAtMs = atMs;
    return this.change(member, 'alive', 'it has recovered', atMs);
  }

  private streamLost(name: string, incarnation: number, atMs: number): MembershipEffect[] {
    const member = this.members.get(name);
    if (member?.latest.incarnation !== incarnation) return [];
    if (member.state === 'leaving') return this.remove(member, 'left', 'it has ended as it said');
    if (member.state === 'dead') return [];
    return this.suspect(member, 'stream-lost', atMs);
  }

  private probed({
    name,
    incarnation,
    answer,
    atMs,
  }: MembershipEvent & { kind: 'probed' }): MembershipEffect[] {
    const member = this.members.get(name);
    if (member?.latest.incarnation !== incarnation || member.state !== 'suspect') return [];
    switch (answer) {
      case 'answered':
        member.signOfLife(atMs);
        return this.change(member, 'alive', 'it answered a probe', atMs);
      case 'refused':
        return this.die(member, 'nobody listens there', atMs);
      case 'silent':
        if (member.probes < member.maxProbes) return this.probe(member);
        if (member.suspectedBy(this.detectorName, atMs))
          return this.die(member, 'it is silent, also to probes', atMs);
        // A broken stream and a slow response are no proof. The member is probed again when its heartbeats
        // are also missing.
        member.isProbed = false;
        return [];
      default:
        return assertNever(answer);
    }
  }

  private tick(atMs: number): MembershipEffect[] {
    const gapMs = atMs - this.tickedAtMs;
    this.tickedAtMs = atMs;
    this.wasSettled = this.isSettled(atMs);
    if (gapMs >= this.options.asleepMs) for (const member of this.members.values()) member.forgive(gapMs);
    const effects: MembershipEffect[] = [];
    // A Map supports the removal of members during the iteration.
    for (const member of this.members.values()) effects.push(...this.checkMember(member, atMs));
    return effects;
  }

  private checkMember(member: Member, atMs: number): MembershipEffect[] {
    const silent = member.suspectedBy(this.detectorName, atMs);
    switch (member.state) {
      case 'alive':
        return silent ? this.suspect(member, 'silence', atMs) : [];
      case 'suspect':
        return silent && !member.isProbed ? this.suspect(member, 'silence', atMs) : [];
      case 'leaving':
        return silent ? this.remove(member, 'left', 'it has ended as it said') : [];
      case 'dead':
        if (atMs - member.lastBeatAtMs < this.options.forgetMs) return [];
        return this.remove(member, 'forgotten', 'it did not come back');
      default:
        return assertNever(member.state);
    }
  }

  private suspect(member: Member, cause: 'silence' | 'stream-lost', atMs: number): MembershipEffect[] {
    const isNew = member.state !== 'suspect';
    if (isNew) member.become('suspect', atMs);
    member.isProbed = true;
    member.probes = 0;
    member.maxProbes = cause === 'silence' ? this.options.probes : this.options.probesAfterLoss;
    const why = cause === 'silence' ? `${this.detectorName} suspects it` : 'its stream broke';
    return [...(isNew ? [transition(member, why)] : []), ...this.probe(member)];
  }

  private probe(member: Member): MembershipEffect[] {
    const { name, incarnation, httpAddress } = member.latest;
    member.probes += 1;
    return [{ kind: 'probe', name, incarnation, httpAddress }];
  }

  private die(member: Member, why: string, atMs: number): MembershipEffect[] {
    this.deaths.recordDeath(member.latest.name, atMs);
    return this.change(member, 'dead', why, atMs);
  }

  private change(member: Member, to: MemberState, why: string, atMs: number): MembershipEffect[] {
    member.become(to, atMs);
    return [transition(member, why)];
  }

  private remove(member: Member, to: 'left' | 'forgotten', why: string): MembershipEffect[] {
    const { name } = member.latest;
    this.members.delete(name);
    return [{ kind: 'transition', name, to, why }];
  }

  private slowStartShare({ slowStartAtMs }: Member, nowMs: number): number {
    return slowStartAtMs === undefined ? 1 : slowStartShare(nowMs - slowStartAtMs, this.options.slowStartMs);
  }
}

const viewedFields = ['service', 'httpAddress', 'grpcAddress', 'rpcAddress', 'overloaded'] as const;

/** Number of warm-up times after which the view counts as settled, even if new members keep arriving. */
const maxWarmUps = 10;
/** Maximal distance between heartbeats of a recovering member, in intervals: one may be lost. */
const toleratedIntervals = 2.5;
/** Minimal number of intervals with heartbeats before it counts as recovered. */
const steadyIntervals = 3;

function transition(member: Member, why: string): MembershipEffect {
  return { kind: 'transition', name: member.latest.name, to: member.state, why };
}

function isServing({ state, draining }: Member): boolean {
  return (state === 'alive' || state === 'suspect') && !draining;
}
