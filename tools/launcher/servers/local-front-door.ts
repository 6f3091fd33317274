import { existsSync, readFileSync, truncateSync } from 'node:fs';
import { join } from 'node:path';

import { Failure } from '#client/failure.js';
import { waitFor } from '#client/wait-for.js';
import type { Results } from '#contract/console/availability-results.js';
import { closingFile, failedRequestsFile } from '#nginx/closing.js';
import { renderFrontDoor, revisionHeader, type FrontDoor } from '#nginx/front-door.js';
import { ResultsLog } from '#nginx/results-log.js';
import type { UpstreamServer } from '#nginx/upstream.js';
import { fullWeight } from '#protocols/balancing/strategy.js';
import type { DataFolders } from '../state/data-folder.js';
import { ClosingConnections } from './closing-connections.js';
import type { FrontDoorDrains } from './front-door-drains.js';
import { watchFrontDoor, type FrontDoorWatch } from './front-door-watch.js';
import { hasKeepAliveMinimum, inheritedMaxOpenFiles, nginxOf, planNginx } from './nginx.js';
import type { PlannedStage } from '../plan/plan.js';
import type { ProcessPlan, ProcessSupervisor } from '../supervisor/process-supervisor.js';
import { findServer } from '../system/find-server.js';
import { isAlive, listProcesses, type ProcessId } from '../system/process-table.js';
import { answersWith } from '../system/readiness.js';
import type { StateFolder } from '../state/state-folder.js';
import type { Values } from '../plan/topology.js';
import { declarationsOf } from '../plan/values/declared-services.js';

interface FrontDoorParts {
  readonly state: StateFolder;
  readonly folders: DataFolders;
  readonly supervisor: ProcessSupervisor;
  readonly port: number;
  readonly consoleUrl: string | undefined;
  /** Address at which nginx reaches the instance that has this one. */
  readonly entranceOf: (address: string) => string;
  readonly onLine: (text: string) => void;
}

const reloadTimeoutMs = 10_000;
/** Above worker_shutdown_timeout. */
const workersTimeoutMs = 12_000;

/** The nginx of a shop on this machine. It can turn to the processes of another stage while it runs. */
export class LocalFrontDoor {
  private nginx: ProcessPlan | undefined;
  private watch: FrontDoorWatch | undefined;
  private results: ResultsLog | undefined;
  private revision = 0;
  private formerWorkers: ProcessId[] = [];
  private readonly closing: ClosingConnections;

  constructor(private readonly parts: FrontDoorParts) {
    this.closing = new ClosingConnections(join(parts.folders.dataFolder, 'nginx', closingFile));
  }

  get drains(): FrontDoorDrains | undefined {
    return this.watch?.drains;
  }

  /** Starts nginx, or reloads it, and lets it follow the members of the stage. */
  async serve(stage: PlannedStage): Promise<void> {
    const { folders, supervisor, port, state, entranceOf, onLine } = this.parts;
    const planned = this.nextDoor(stage);
    const nginx = this.nginx ?? planNginx(folders, port, planned);
    if (supervisor.has(nginx.name)) await (await this.test(nginx, planned))();
    else {
      this.nginx = nginx;
      this.results ??= new ResultsLog(nginx.workingFolder);
      this.keepConnections(true);
      await supervisor.start([nginx]);
    }
    const { keepShare } = stage.values.heartbeat;
    const { services } = stage.plan;
    const reload = (): void => supervisor.signal(nginx.name, 'SIGHUP');
    const releaseClients = async (): Promise<void> => {
      if (planned.hasKeepAliveMinimum === true) return;
      // Only `evolve` reads these lines.
      if (!this.closing.isHeld) this.forgetFailedRequests();
      await this.closing.beforeReload();
    };
    const control = { ...nginxOf(nginx, reload), releaseClients };
    this.watch = watchFrontDoor({ nginx: control, planned, keepShare, services, entranceOf, state, onLine });
  }

  /**
   * Tests a configuration for the time around a pause. It has no limits, since waiting requests are no overload.
   * @returns the function that applies it
   */
  prepareUnlimited(stage: PlannedStage): Promise<() => Promise<void>> {
    if (this.nginx === undefined) throw new Error('nginx is not running');
    const { limits: _, ...door } = this.nextDoor(stage);
    return this.test(this.nginx, door);
  }

  /** Without keep-alive, a reload finds no idle connection that a client might be about to use. */
  keepConnections(isKept: boolean): void {
    if (this.nginx !== undefined) this.closing.hold(!isKept);
  }

  forgetFailedRequests(): void {
    if (existsSync(this.failedRequestsPath)) truncateSync(this.failedRequestsPath);
  }

  /** The requests that have failed while connections were not kept, by status. Undefined without nginx. */
  countFailedRequests(): Record<string, number> | undefined {
    if (this.nginx === undefined) return undefined;
    // A request that an old process has sent back appears twice, with the same correlation id.
    const lines = new Set(readFileSync(this.failedRequestsPath, 'utf8').split('\n'));
    const counts: Record<string, number> = {};
    for (const [status = ''] of Array.from(lines, (line) => line.split(' ')))
      if (status !== '') counts[status] = (counts[status] ?? 0) + 1;
    return counts;
  }

  /** The latest results of customers' requests. Undefined without nginx. */
  readResults(): Results | undefined {
    return this.results?.read();
  }

  /** Resolves when no worker has a configuration from before the latest reload. */
  async awaitFormerWorkers(): Promise<void> {
    await waitFor(() => !this.formerWorkers.some(isAlive), { timeoutMs: workersTimeoutMs });
  }

  close(): void {
    this.stopWatching();
    this.results?.close();
  }

  private stopWatching(): void {
    this.watch?.close();
    this.watch = undefined;
  }

  private get failedRequestsPath(): string {
    return join(this.parts.folders.dataFolder, 'nginx', failedRequestsFile);
  }

  private async test(nginx: ProcessPlan, door: FrontDoor): Promise<() => Promise<void>> {
    const { supervisor, port } = this.parts;
    this.stopWatching();
    const control = nginxOf(nginx, () => supervisor.signal(nginx.name, 'SIGHUP'));
    const configuration = renderFrontDoor(door);
    const complaint = await control.test(configuration);
    if (complaint !== undefined) throw new Failure(`nginx rejects its new configuration: ${complaint}`);
    const master = supervisor.running().find(({ name }) => name === nginx.name);
    this.formerWorkers = listProcesses().filter(({ parentPid }) => parentPid === master?.pid);
    return async () => {
      control.reload(configuration);
      const isInForce = (): Promise<boolean> =>
        answersWith(port, '/healthz', `${revisionHeader}: ${door.revision}`);
      if (!(await waitFor(isInForce, { timeoutMs: reloadTimeoutMs, intervalMs: 5 })))
        throw new Failure('nginx has not loaded its new configuration.');
    };
  }

  private nextDoor({ values, plan }: PlannedStage): FrontDoor {
    const { port, consoleUrl, entranceOf } = this.parts;
    const upstreams = new Map<string, UpstreamServer[]>();
    for (const { service, httpPort, canaryPercent } of plan.services) {
      const server = { address: entranceOf(`127.0.0.1:${httpPort}`), weight: fullWeight, canaryPercent };
      upstreams.set(service, [...(upstreams.get(service) ?? []), server]);
    }
    return {
      listen: `127.0.0.1:${port}`,
      ...frontDoorOf(values),
      consoleUrl,
      upstreams,
      hasKeepAliveMinimum: hasKeepAliveMinimum(findServer('nginx')),
      maxOpenFiles: inheritedMaxOpenFiles(),
      revision: ++this.revision,
    };
  }
}

/** The settings of nginx that come from the values. */
export function frontDoorOf({
  balancing,
  frontDoor,
  orders,
  overload,
  services,
}: Values): Pick<
  FrontDoor,
  'services' | 'workers' | 'upstreamKeepAlive' | 'trustedProxies' | 'orderDeadlineMs' | 'strategy' | 'limits'
> {
  const { workers, upstreamKeepAlive, trustedProxies } = frontDoor;
  return {
    workers,
    upstreamKeepAlive,
    trustedProxies,
    orderDeadlineMs: orders.deadlineMs,
    strategy: balancing.frontDoor,
    limits: overload,
    services: declarationsOf({ services }),
  };
}
