import type { ControlClient } from '#client/control-client.js';
import { canaryName, describeVersion } from '#contract/canaries.js';
import type { VersionReport } from '#contract/console/experiment.js';
import type { Pulse, Work } from '#contract/console/pulse.js';
import type { ProcessPulse } from '#contract/control/process-openapi.js';
import { builtInDeclarations } from '#contract/declarations.js';
import { isApplication } from '#contract/service-names.js';
import { isCandidate, nameOf, type Incident, type Reading, type Version } from './evidence.js';

/** A version, with the work that its instances have done since the first reading. */
interface TrackedVersion extends Version {
  isNew: boolean;
  needsOrders: boolean;
  hasRestarted: boolean;
  readonly orderCounts: Reading[] | undefined;
  readonly work: Work | undefined;
}

interface Instance {
  readonly pulse: Pulse | undefined;
  readonly version: TrackedVersion;
}

const servicesOfOrders = ['monolith', 'order', 'inventory', 'account'];
/** Finding the versions that took part in an order costs one request. */
const maxTracedOrders = 200;

/** Adds up the counters of the shop's processes for each version, across restarts. */
export class VersionWork {
  /** The errors and restarts of the candidates. Retries can hide them from the customers, but they count. */
  readonly incidents: Incident[] = [];
  private readonly versions = new Map<string, TrackedVersion>();
  private readonly instances = new Map<string, Instance>();
  /** The versions that each instance has run, oldest first. */
  private readonly history: { name: string; sinceEpochMs: number; version: Version }[] = [];
  /** When a process last reported that Redis did not respond. */
  redisTroubleAtMs = -Infinity;
  private first: readonly ProcessPulse[] | undefined;
  private latest: { readonly processes: readonly ProcessPulse[]; readonly atMs: number } | undefined;

  /** Reads the counters once. Returns false if the shop does not respond. */
  async read(control: ControlClient, clock = { nowMs: -Infinity }): Promise<boolean> {
    const processes = await control.processes.list().catch(() => undefined);
    if (processes !== undefined) this.add(processes, clock.nowMs);
    return processes !== undefined;
  }

  add(processes: readonly ProcessPulse[], atMs: number): void {
    if (processes.some(({ pulse }) => (pulse?.servers?.['redis'] ?? 'responding') !== 'responding'))
      this.redisTroubleAtMs = atMs;
    for (const process of processes) this.addProcess(process, atMs);
    this.first ??= processes;
    this.latest = { processes, atMs };
    const { first } = this;
    // A shop that was rebuilt and started again can keep its version number, although all its code may be new.
    const isReplaced = processes
      .filter(({ service }) => isApplication(service))
      .every(({ name, pulse }) => {
        const former = first.find((one) => one.name === name)?.pulse;
        return pulse !== undefined && pulse.startedAtMs !== former?.startedAtMs;
      });
    for (const version of this.running) {
      const { work, service } = version;
      version.isNew ||= isReplaced && isApplication(service);
      if (work !== undefined) version.orderCounts?.push({ atMs, ...work });
      version.needsOrders ||=
        isApplication(service) &&
        this.known.some((one) => one.service === service && (one.work?.orders ?? 0) > 0);
    }
  }

  private addProcess(process: ProcessPulse, atMs: number): void {
    const { name, pulse } = process;
    const former = this.instances.get(name);
    if (pulse === undefined && former !== undefined) return;
    const version = this.versionOf(process);
    this.instances.set(name, { pulse, version });
    const isSameProcess = former?.pulse?.startedAtMs === pulse?.startedAtMs;
    if (!isSameProcess) this.history.push({ name, sinceEpochMs: pulse?.startedAtMs ?? 0, version });
    if (this.latest === undefined) return;
    const span = { dueMs: this.latest.atMs, doneMs: atMs, version };
    if (!isSameProcess && former?.version === version) {
      version.hasRestarted = true;
      if (isCandidate(version))
        this.incidents.push({ ...span, trouble: version.isNew ? 'crash' : 'restart' });
    }
    if (version.work === undefined || pulse === undefined) return;
    const counted = isSameProcess ? former?.pulse?.work : undefined;
    if (isCandidate(version) && pulse.work.failures > (counted?.failures ?? 0))
      this.incidents.push({ ...span, trouble: 'hidden-error' });
    for (const key of ['requests', 'failures', 'orders', 'durationMs'] as const)
      version.work[key] += pulse.work[key] - (counted?.[key] ?? 0);
    if (pulse.work.orderDurationMs === undefined) return;
    const addedMs = pulse.work.orderDurationMs - (counted?.orderDurationMs ?? 0);
    version.work.orderDurationMs = (version.work.orderDurationMs ?? 0) + addedMs;
  }

  /** Returns the latest version of an instance, by its own name. The topology of a cluster can have another name for it. */
  versionAt(instance: string): Version | undefined {
    return [...this.instances].findLast(([name, { pulse }]) => (pulse?.name ?? name) === instance)?.[1]
      .version;
  }

  get known(): TrackedVersion[] {
    return [...this.versions.values()];
  }

  /**
   * Returns the versions that run now. A canary that does not respond counts if it is new or has restarted, because it
   * may be crashing. Otherwise it was probably removed, and the control plane has not forgotten it yet. Any other new
   * version counts once it has responded, so that it cannot pass by falling silent.
   */
  get running(): TrackedVersion[] {
    const versions = (this.latest?.processes ?? []).flatMap(({ name, pulse }) => {
      const version = this.instances.get(name)?.version;
      if (version === undefined) return [];
      const { isCanary, isNew, hasRestarted, work } = version;
      const isAwaited = isCanary ? isNew || hasRestarted : isNew && work !== undefined;
      return pulse !== undefined || isAwaited ? version : [];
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
    return this.known
      .filter(({ needsOrders }) => needsOrders)
      .sort((one, other) => one.service.localeCompare(other.service))
      .flatMap((one) => {
        if (one.work === undefined) return [];
        const { durationMs, orderDurationMs: _ofOrders, ...counts } = one.work;
        const meanLatencyMs = counts.requests === 0 ? null : durationMs / counts.requests;
        const damagedOrders = involved.filter((versions) => versions.has(one)).length;
        return { service: one.service, version: one.version, ...counts, meanLatencyMs, damagedOrders };
      });
  }

  private versionOf({ name, service, routes, pulse }: ProcessPulse): TrackedVersion {
    const isCanary = name.startsWith(`${canaryName(service)}-`);
    const fresh: TrackedVersion = {
      service,
      version: pulse === undefined ? `of ${name}` : describeVersion(pulse),
      isCanary,
      canaryPercent: pulse?.canaryPercent,
      isNew: this.latest !== undefined && isApplication(service),
      routes: routes ?? builtInDeclarations[service]?.routes ?? [],
      needsOrders: isCanary || servicesOfOrders.includes(service),
      orderCounts: pulse && [],
      work: pulse && { requests: 0, failures: 0, orders: 0, durationMs: 0 },
      hasRestarted: false,
    };
    const version = this.versions.get(nameOf(fresh)) ?? fresh;
    this.versions.set(nameOf(fresh), version);
    return version;
  }
}
