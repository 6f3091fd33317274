/** Sends the user's requests through a candidate. All traffic of a comparison passes here. */
import { setTimeout as delay } from 'node:timers/promises';
import { findFreePorts } from '#launcher/system/ports.js';
import { maxClients, type LoadPlan } from '#load/load-plan.js';
import type { Cleanup } from '#shop-access/cleanup.js';
import type { Candidate } from './nginx/candidate.js';
import { readComplaints, renderHarness, triedHeader, type Complaint, type Harness } from './nginx/harness.js';
import { ConfigProblem } from './nginx/syntax.js';
import { TemporaryNginx } from './nginx/temporary-nginx.js';
import { newAsker, type Ask } from './nginx/ask.js';
import { sendBlock, type MeasuredBlock } from './send-block.js';

export interface TestBedOptions {
  readonly timeoutMs: number;
  readonly hasClients: boolean;
  /** The user's limit, in requests per second. */
  readonly rate?: number | undefined;
}

export type Load = Pick<LoadPlan, 'kinds' | 'sequence' | 'loop' | 'durationMs' | 'warmUpMs' | 'seed'>;

export interface NginxBlock extends MeasuredBlock {
  readonly complaints: readonly Complaint[];
}

/** A larger queue would exceed the connections of the temporary nginx. */
export const maxConnections = 4_000;
const maxComplaints = 200;
const maxEmptyVariables = 100;

export class TestBed {
  /** The errors of all blocks so far, such as `status 503`. */
  readonly seenErrors = new Set<string>();
  /** The variables that nginx does not know without the directives that were left out. */
  readonly emptyVariables: string[] = [];
  private nginx: TemporaryNginx | undefined;
  private endedAtMs = -Infinity;

  constructor(
    private readonly options: TestBedOptions,
    private readonly cleanup: Pick<Cleanup, 'defer' | 'change'>,
  ) {
    cleanup.defer(() => this.nginx?.close());
  }

  /** Each block has a new nginx, so that it inherits no connection and no server that is marked as failed. */
  async send(candidate: Candidate, load: Load, only?: Harness['only']): Promise<NginxBlock> {
    const { timeoutMs, hasClients, rate = Infinity } = this.options;
    const { nginx, port } = await this.start(candidate, only);
    // The rate also holds from the last request of a block to the first request of the next.
    await delay(Math.max(0, this.endedAtMs + 1_000 / rate - performance.now()));
    const clients = hasClients && load.loop.kind === 'open' ? maxClients : 1;
    const target = { host: '127.0.0.1', port, sharesAddress: true, groupHeader: triedHeader };
    const block = await sendBlock({ ...target, ...load, timeoutMs, clients, workers: 1 });
    this.endedAtMs = performance.now();
    await this.cleanup.change(() => nginx.close());
    for (const { errors } of block.servers.values())
      for (const error of errors.keys()) this.seenErrors.add(error);
    return { ...block, complaints: readComplaints(nginx.log).slice(0, maxComplaints) };
  }

  /** Runs an nginx for as long as `use` sends single requests. */
  async ask<Result>(
    candidate: Candidate,
    only: Harness['only'],
    use: (ask: Ask) => Promise<Result>,
  ): Promise<Result> {
    const { nginx, port } = await this.start(candidate, only);
    using asker = newAsker(port, this.options.timeoutMs);
    const result = await use(asker.ask);
    this.endedAtMs = performance.now();
    await this.cleanup.change(() => nginx.close());
    return result;
  }

  private async start(
    candidate: Candidate,
    only: Harness['only'],
  ): Promise<{ nginx: TemporaryNginx; port: number }> {
    const { emptyVariables, options } = this;
    const [port = 0, healthPort = 0] = await findFreePorts(2);
    const lines = renderHarness(candidate, {
      port,
      healthPort,
      hasClients: options.hasClients,
      only,
      emptyVariables,
    });
    const configuration = `${lines.map(({ text }) => text).join('\n')}\n`;
    const nginx = await this.cleanup.change(async () => (this.nginx = new TemporaryNginx(configuration)));
    if (await nginx.starts(healthPort)) return { nginx, port };
    await nginx.close();
    const [, reason = nginx.log, line] =
      /\[emerg\](?: \d+#\d+:)? (.*?)(?: in \S*nginx\.conf:(\d+))?$/m.exec(nginx.log) ?? [];
    const unknown = /^unknown "(\w+)" variable$/.exec(reason)?.[1];
    if (unknown !== undefined && emptyVariables.push(unknown) <= maxEmptyVariables)
      return this.start(candidate, only);
    throw new ConfigProblem(
      `with ${candidate.name}, nginx does not start: ${reason}`,
      lines[Number(line) - 1]?.place,
    );
  }
}
