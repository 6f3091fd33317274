import type { ControlClient } from '#client/control-client.js';
import { canaryName, describeVersion } from '#contract/canaries.js';
import type { VersionReport } from '#contract/console/experiment.js';
import type { Pulse, Work } from '#contract/console/pulse.js';
import type { ProcessPulse } from '#contract/control/process-openapi.js';

/** One version of one service, with the work that its instances have done since the first reading. */
export interface Version {
  readonly service: string;
  readonly version: string;
  readonly isCanary: boolean;
  readonly canaryPercent: number | undefined;
  /** True if no instance ran this version at the first reading. */
  readonly isNew: boolean;
  /** Undefined for release 0.5.0 and earlier, whose processes do not count their work. */
  readonly work: Work | undefined;
  restarts: number;
}

interface Instance {
  readonly pulse: Pulse | undefined;
  readonly version: Version;
}

const servicesOfOrders = ['monolith', 'order', 'inventory', 'account'];
/** Finding the versions that took part in an order costs one request. */
const maxTracedOrders = 200;

export const nameOf = ({ service, version }: Version): string => `${service} ${version}`;

/** Adds up the counters of the shop's processes for each version, across restarts. */
export class VersionWork {
  private readonly versions = new Map<string, Version>();
  private readonly instances = new Map<string, Instance>();
  /** The versions that each instance has run, oldest first. */
  private readonly history: { name: string; sinceEpochMs: number; version: Version }[] = [];
  private latest: readonly ProcessPulse[] | undefined;

  /** Reads the counters once. Returns false if the shop does not respond. */
  async read(control: ControlClient): Promise<boolean> {
    const processes = await control.processes.list().catch(() => undefined);
    if (processes !== undefined) this.add(processes);
    return processes !== undefined;
  }

  add(processes: readonly ProcessPulse[]): void {
    for (const process of processes) {
      const { name, pulse } = process;
      const former = this.instances.get(name);
      if (pulse === undefined && former !== undefined) continue;
      const version = this.versionOf(process);
      this.instances.set(name, { pulse, version });
      const isSameProcess = former?.pulse?.startedAtMs === pulse?.startedAtMs;
      if (!isSameProcess) this.history.push({ name, sinceEpochMs: pulse?.startedAtMs ?? 0, version });
      if (!isSameProcess && former?.version === version) version.restarts += 1;
      if (this.latest === undefined || version.work === undefined || pulse?.work === undefined) continue;
      for (const key of ['requests', 'failures', 'orders', 'durationMs'] as const)
        version.work[key] += pulse.work[key] - (isSameProcess ? (former?.pulse?.work?.[key] ?? 0) : 0);
    }
    this.latest = processes;
  }

  /**
   * Returns the versions that run now. A canary that does not respond counts if it is new or has restarted, because it
   * may be crashing. Otherwise it was probably removed, and the control plane has not forgotten it yet.
   */
  get running(): Version[] {
    const versions = (this.latest ?? []).flatMap(({ name, pulse }) => {
      const version = this.instances.get(name)?.version;
      if (version === undefined || !this.isRelevant(version)) return [];
      return pulse !== undefined || (version.isCanary && (version.isNew || version.restarts > 0))
        ? version
        : [];
    });
    return [...new Set(versions)];
  }

  /** Returns a row for each version. A damaged order counts for every version that has taken part in it. */
  async report(control: ControlClient, damagedIds: readonly string[]): Promise<VersionReport[]> {
    const involved: Set<Version | undefined>[] = [];
    for (const id of damagedIds.toSorted().slice(-maxTracedOrders)) {
      const { events = [] } = (await control.transaction(id).catch(() => undefined)) ?? {};
      // The first 48 bits of a UUIDv7 are its time.
      const placedAtMs = Number.parseInt(id.replace('-', '').slice(0, 12), 16);
      const names = events.flatMap(({ process, what }) => [process, ...('from' in what ? [what.from] : [])]);
      const ranThen = this.history.filter(({ sinceEpochMs }) => sinceEpochMs <= placedAtMs);
      involved.push(new Set(names.map((name) => ranThen.findLast((one) => one.name === name)?.version)));
    }
    const relevant = [...this.versions.values()].filter((version) => this.isRelevant(version));
    return relevant
      .sort((one, other) => one.service.localeCompare(other.service))
      .flatMap((one) => {
        if (one.work === undefined) return [];
        const { durationMs, ...counts } = one.work;
        const meanLatencyMs = counts.requests === 0 ? null : durationMs / counts.requests;
        const damagedOrders = involved.filter((versions) => versions.has(one)).length;
        return { service: one.service, version: one.version, ...counts, meanLatencyMs, damagedOrders };
      });
  }

  /** True for a canary, and for each version of a service that takes part in orders. */
  private isRelevant({ service, isCanary }: Version): boolean {
    const hasOrders = (other: Version): boolean => other.service === service && (other.work?.orders ?? 0) > 0;
    return isCanary || servicesOfOrders.includes(service) || [...this.versions.values()].some(hasOrders);
  }

  private versionOf({ name, service, pulse }: ProcessPulse): Version {
    const isCanary = name.startsWith(`${canaryName(service)}-`);
    const fresh: Version = {
      service,
      version: pulse === undefined ? `of ${name}` : describeVersion(pulse),
      isCanary,
      canaryPercent: pulse?.canaryPercent,
      isNew: this.latest !== undefined,
      work: pulse?.work && { requests: 0, failures: 0, orders: 0, durationMs: 0 },
      restarts: 0,
    };
    const version = this.versions.get(nameOf(fresh)) ?? fresh;
    // An instance that runs the same version name may have been upgraded to a release that counts its work.
    const counted = version.work === undefined && fresh.work !== undefined ? fresh : version;
    this.versions.set(nameOf(fresh), counted);
    return counted;
  }
}
