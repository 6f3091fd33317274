/** Sends the user's requests through a candidate. All traffic of a comparison passes here. */
import { setTimeout as delay } from 'node:timers/promises';
import { Failure } from '#client/failure.js';
import { findFreePorts } from '#launcher/system/ports.js';
import { maxClients, type LoadPlan, type RequestKind } from '#load/load-plan.js';
import type { Cleanup } from '#shop-access/cleanup.js';
import type { Candidate } from './nginx/candidate.js';
import { readComplaints, renderHarness, triedHeader, type Complaint } from './nginx/harness.js';
import { TemporaryNginx } from './nginx/temporary-nginx.js';
import { sendBlock, type MeasuredBlock } from './send-block.js';

export interface TestBedOptions {
  readonly kinds: readonly RequestKind[];
  readonly timeoutMs: number;
  readonly hasClients: boolean;
  /** The user's limit, in requests per second. */
  readonly rate?: number | undefined;
}

export type Load = Pick<LoadPlan, 'loop' | 'durationMs' | 'warmUpMs' | 'seed'>;

export interface NginxBlock extends MeasuredBlock {
  readonly complaints: readonly Complaint[];
}

/** A larger queue would exceed the connections of the temporary nginx. */
export const maxConnections = 4_000;
const maxComplaints = 200;

export class TestBed {
  /** The errors of all blocks so far, such as `status 503`. */
  readonly seenErrors = new Set<string>();
  private nginx: TemporaryNginx | undefined;
  private endedAtMs = -Infinity;

  constructor(
    private readonly options: TestBedOptions,
    private readonly cleanup: Cleanup,
  ) {
    cleanup.defer(() => this.nginx?.close());
  }

  /** Each block has a new nginx, so that it inherits no connection and no server that is marked as failed. */
  async send(candidate: Candidate, load: Load): Promise<NginxBlock> {
    const { kinds, timeoutMs, hasClients, rate = Infinity } = this.options;
    const [port = 0, healthPort = 0] = await findFreePorts(2);
    const configuration = renderHarness(candidate, { port, healthPort, hasClients });
    const nginx = await this.cleanup.change(async () => (this.nginx = new TemporaryNginx(configuration)));
    if (!(await nginx.starts(healthPort))) {
      await nginx.close();
      const reason =
        /\[emerg\](?: \d+#\d+:)? (.*?)(?: in \S*nginx\.conf:\d+)?$/m.exec(nginx.log)?.[1] ?? nginx.log;
      throw new Failure(`nginx did not start with ${candidate.name}: ${reason}`);
    }
    // The rate also holds from the last request of a block to the first request of the next.
    await delay(Math.max(0, this.endedAtMs + 1_000 / rate - performance.now()));
    const clients = hasClients && load.loop.kind === 'open' ? maxClients : 1;
    const target = { host: '127.0.0.1', port, sharesAddress: true, groupHeader: triedHeader };
    const block = await sendBlock({ ...target, ...load, kinds, timeoutMs, clients, workers: 1 });
    this.endedAtMs = performance.now();
    await this.cleanup.change(() => nginx.close());
    for (const { errors } of block.servers.values())
      for (const error of errors.keys()) this.seenErrors.add(error);
    return { ...block, complaints: readComplaints(nginx.log).slice(0, maxComplaints) };
  }
}
