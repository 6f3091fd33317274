/** The requests that an instance has completed since its previous report. Shed load is in neither count. */
export interface WorkReport {
  readonly served: number;
  readonly failed: number;
}

/** An instance that is available for requests, whether or not it is ejected. */
export interface Candidate {
  readonly name: string;
  readonly service: string;
  readonly overloaded: boolean;
}

export interface EjectionChange {
  readonly name: string;
  readonly isEjected: boolean;
  readonly why: string;
}

export const ejection = {
  /** An instance is failing if it has failed this many requests within the window, */
  minFailures: 5,
  windowMs: 2_000,
  /** and if these are this share of its requests since the first of them. */
  minFailedShare: 0.25,
  /** A peer that fails a larger share is no better choice. */
  maxHealthyShare: 0.1,
  /** During an overload, an instance is ejected only if it has served no request for this long. */
  minUselessMs: 1_000,
  /** Of the instances of a service. */
  maxEjectedShare: 0.5,
  /** Doubles with each further ejection, up to the maximum. After that long in traffic, it begins anew. */
  baseMs: 10_000,
  maxMs: 60_000,
} as const;

interface Instance {
  /** Those within the window, the latest first. */
  reports: (WorkReport & { readonly atMs: number })[];
  isEjected: boolean;
  /** End of the current or the latest ejection. */
  untilMs: number;
  ejections: number;
}

/**
 * Takes an instance out of the traffic while it fails requests that its peers serve, and puts it back after a time that
 * grows (outlier detection in Envoy). If all of them fail, the cause is elsewhere, and none is ejected.
 */
export class OutlierDetector {
  private readonly instances = new Map<string, Instance>();

  isEjected(name: string): boolean {
    return this.instances.get(name)?.isEjected === true;
  }

  record(name: string, { served, failed }: WorkReport, atMs: number): void {
    const instance = this.instances.get(name) ?? {
      reports: [],
      isEjected: false,
      untilMs: atMs,
      ejections: 0,
    };
    this.instances.set(name, instance);
    const recent = instance.reports.filter((report) => atMs - report.atMs < ejection.windowMs);
    instance.reports = [{ served, failed, atMs }, ...recent];
  }

  /** Forgets every instance that is no candidate, so a restarted one begins anew. */
  evaluate(candidates: readonly Candidate[], nowMs: number): EjectionChange[] {
    const changes: EjectionChange[] = [];
    for (const [name, { isEjected }] of this.instances) {
      if (candidates.some((one) => one.name === name)) continue;
      this.instances.delete(name);
      if (isEjected) changes.push({ name, isEjected: false, why: 'it is not watched any more' });
    }
    for (const candidate of candidates) {
      const peers = candidates.filter((one) => one !== candidate && one.service === candidate.service);
      const change = this.isEjected(candidate.name)
        ? this.release(candidate, peers, nowMs)
        : this.eject(candidate, peers, nowMs);
      if (change !== undefined) changes.push(change);
    }
    return changes;
  }

  private release(
    { name }: Candidate,
    peers: readonly Candidate[],
    nowMs: number,
  ): EjectionChange | undefined {
    const instance = this.instances.get(name);
    if (instance === undefined) return undefined;
    const isOver = nowMs >= instance.untilMs;
    const hasAlternative = peers.some(
      (peer) => !this.isEjected(peer.name) && this.failingSinceMs(peer.name) === undefined,
    );
    if (!isOver && hasAlternative) return undefined;
    Object.assign(instance, { isEjected: false, untilMs: nowMs, reports: [] });
    return { name, isEjected: false, why: isOver ? 'its time is over' : 'no other instance serves' };
  }

  private eject(
    candidate: Candidate,
    peers: readonly Candidate[],
    nowMs: number,
  ): EjectionChange | undefined {
    const { name } = candidate;
    const instance = this.instances.get(name);
    const sinceMs = this.failingSinceMs(name);
    if (instance === undefined || sinceMs === undefined) return undefined;
    const all = [candidate, ...peers];
    const serving = peers.filter((peer) => !this.isEjected(peer.name));
    // While the service is overloaded, do not eject an instance that still serves some requests, because its peers
    // could not take them over. The service counts as overloaded only if at least half of the instances report an
    // overload, because a brief slowdown can cause a single report. `isServiceOverloaded` uses the same threshold.
    const overloaded = [candidate, ...serving].filter((one) => one.overloaded);
    if (2 * overloaded.length >= serving.length + 1 && !this.servesNothing(name)) return undefined;
    if (all.length - serving.length > ejection.maxEjectedShare * all.length) return undefined;
    // An outage of the database begins and ends in one heartbeat before the others. So a peer must have been healthy both
    // since these failures began, and in the whole window.
    if (![sinceMs, -Infinity].every((fromMs) => this.hasHealthyPeer(serving, fromMs))) return undefined;
    if (nowMs - instance.untilMs >= ejection.maxMs) instance.ejections = 0;
    const forMs = Math.min(ejection.maxMs, ejection.baseMs * 2 ** instance.ejections);
    Object.assign(instance, { isEjected: true, untilMs: nowMs + forMs, ejections: instance.ejections + 1 });
    return {
      name,
      isEjected: true,
      why: `it fails requests that others serve, and stays out for ${forMs / 1_000} s`,
    };
  }

  /** The time of the report with the first of the failures that make an instance a failing one. */
  private failingSinceMs(name: string): number | undefined {
    let [served, failed] = [0, 0];
    for (const report of this.instances.get(name)?.reports ?? []) {
      served += report.served;
      failed += report.failed;
      if (failed >= ejection.minFailures)
        return failed >= ejection.minFailedShare * (served + failed) ? report.atMs : undefined;
    }
    return undefined;
  }

  private servesNothing(name: string): boolean {
    const reports = this.instances.get(name)?.reports ?? [];
    const servedAt = reports.findIndex(({ served }) => served > 0);
    const failures = (servedAt === -1 ? reports : reports.slice(0, servedAt)).filter(
      ({ failed }) => failed > 0,
    );
    return (failures[0]?.atMs ?? 0) - (failures.at(-1)?.atMs ?? 0) >= ejection.minUselessMs;
  }

  /** Only reports from this time on count. */
  private hasHealthyPeer(peers: readonly Candidate[], sinceMs: number): boolean {
    const sums = peers.map(({ name }) => {
      const reports = this.instances.get(name)?.reports.filter(({ atMs }) => atMs >= sinceMs) ?? [];
      const sum = (key: keyof WorkReport): number => reports.reduce((all, report) => all + report[key], 0);
      return { hasReported: reports.length > 0, all: sum('served') + sum('failed'), failed: sum('failed') };
    });
    // Under a hash strategy, the peers may have had no request at all.
    if (sums.every(({ hasReported, all }) => hasReported && all === 0)) return sums.length > 0;
    return sums.some(({ all, failed }) => all > 0 && failed <= ejection.maxHealthyShare * all);
  }
}
