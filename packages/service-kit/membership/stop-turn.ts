// An upgrade asks one pod of every workload to stop at the same moment. If all successors started together, a small node
// would have no CPU time left for orders. So a process keeps serving until no other process is being replaced.
//
// The processes need no lock, because they all see the same view. If two of them stop together, that only costs CPU time.
import { lookup } from 'node:dns/promises';
import { setTimeout as delay } from 'node:timers/promises';
import { rolloutRankOf } from '#contract/membership/rollout-order.js';
import { neededServices } from '#contract/service-names.js';
import type { View } from '#contract/membership/view.js';
import type { InstanceConfig } from '../config/instance-config.js';
import type { MembershipView } from './members-view.js';

/** A member that stays away for longer has been removed, or cannot start. */
const maxAbsenceMs = 30_000;
/** The time in which callers and nginx connect to a member that has returned. */
const connectMs = 1_500;
/** After instance 2 has returned, its StatefulSet needs up to this time to stop instance 1. Other services let it go first. */
const nextInstanceMs = 6_000;
/** Each service waits this much longer than the service before it, and so sees that service leave. */
const slotMs = 500;
/** The slot after a member has not returned in time. The node may then be so busy that a new view needs seconds. */
const busySlotMs = 4_000;
const pollMs = 100;
const lookUpIntervalMs = 1_000;

/** Remembers which members are being replaced. It has no clock of its own. */
export class Replacements {
  private present = new Set<string>();
  /** The time at which each member has last left or returned, by its name. */
  private readonly changedAtMs = new Map<string, number>();
  /** The service of each member of `neededServices` that has announced its end, and has not returned, by its name. */
  private readonly leavers = new Map<string, string>();
  /** The leavers whose service has no serving instance. */
  private lastLeavers: string[] = [];

  /** @param view undefined while the control plane is unavailable, which counts as the absence of all members */
  observe(view: View | undefined, nowMs: number): void {
    const serving = view?.members.filter(({ state }) => state === 'alive' || state === 'suspect') ?? [];
    const present = new Set(serving.map(({ name }) => name));
    for (const name of [...this.present, ...present])
      if (present.has(name) !== this.present.has(name)) this.changedAtMs.set(name, nowMs);
    this.present = present;
    if (view === undefined) return;
    for (const { name, service, state } of view.members)
      if (state === 'leaving' && neededServices.includes(service)) this.leavers.set(name, service);
      else if (present.has(name)) this.leavers.delete(name);
    const served = new Set(serving.map(({ service }) => service));
    this.lastLeavers = [...this.leavers].filter(([, service]) => !served.has(service)).map(([name]) => name);
  }

  /**
   * True if the whole shop is being stopped, as when its namespace is deleted or its only node shuts down. A rollout
   * leaves a service without an instance only if that service has just one, and never two such services at a time.
   */
  private isShopStopping(askedAtMs: number): boolean {
    const isRecent = (name: string): boolean => (this.changedAtMs.get(name) ?? 0) + maxAbsenceMs > askedAtMs;
    return this.lastLeavers.filter(isRecent).length > 1;
  }

  /** Returns the time at which an instance of `service` may stop, unless the view changes before. */
  turnAtMs(service: string, askedAtMs: number): number {
    if (this.isShopStopping(askedAtMs)) return askedAtMs;
    const rank = rolloutRankOf(service);
    const turnsMs = [...this.changedAtMs].map(([name, atMs]) => {
      const [, itsService, ordinal] = /^(.*)-(\d+)$/.exec(name) ?? [];
      const returnMs = Number(ordinal) > 1 && itsService !== service ? nextInstanceMs : connectMs;
      const [holdMs, slot] = this.present.has(name) ? [returnMs, slotMs] : [maxAbsenceMs, busySlotMs];
      return atMs + holdMs > askedAtMs ? atMs + holdMs + rank * slot : 0;
    });
    return Math.max(askedAtMs + rank * slotMs, ...turnsMs);
  }
}

/** True only if DNS has answered that the name does not exist. A timeout says nothing about the Service. */
export function isNameGone(
  name: string,
  lookUp: (name: string) => Promise<unknown> = lookup,
): Promise<boolean> {
  return lookUp(name).then(
    () => false,
    ({ code }: NodeJS.ErrnoException) => code === 'ENOTFOUND',
  );
}

/**
 * Follows the view from now on.
 * @param isHeard whether the control plane is available
 * @returns the function that waits for this process's turn to stop, for at most `maxTurnWaitMs`
 */
export function followReplacements(
  { service, advertisedHost }: InstanceConfig,
  maxTurnWaitMs: number,
  view: MembershipView,
  isHeard: () => boolean,
): () => Promise<void> {
  const replacements = new Replacements();
  const observe = (): void => replacements.observe(isHeard() ? view.current() : undefined, performance.now());
  view.onChange(observe);
  // The loss of the control plane changes no view.
  setInterval(observe, maxAbsenceMs / 3).unref();
  return async () => {
    const askedAtMs = performance.now();
    let deadlineMs = askedAtMs + maxTurnWaitMs;
    // The name disappears with its Service, as in `helm uninstall`. Then no successor starts, and no caller finds this process.
    const lookUps = setInterval(() => {
      void isNameGone(advertisedHost).then((isGone) => isGone && (deadlineMs = 0));
    }, lookUpIntervalMs);
    for (
      observe();
      performance.now() < Math.min(deadlineMs, replacements.turnAtMs(service, askedAtMs));
      observe()
    )
      await delay(pollMs);
    clearInterval(lookUps);
  };
}
