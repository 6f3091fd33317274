/** Compares nginx's strategies on servers that the user runs. */
import { Failure } from '#client/failure.js';
import { findFreePorts } from '#launcher/system/ports.js';
import { alternate } from '#load/compare-rounds.js';
import type { Arrivals, LoadPlan, RequestKind } from '#load/load-plan.js';
import type { LoadResult } from '#load/load-result.js';
import { runLoad } from '#load/run-load.js';
import type { Cleanup } from '../cleanup.js';
import {
  ceilingRate,
  fails,
  findRate,
  measureAlone,
  probesPerServer,
  proposeRate,
  proposeWeights,
  type AloneResult,
  type RateTrial,
} from './measure-alone.js';
import { judgeComparison, type Measurements, type OwnResult } from './own-verdict.js';
import { ServerTally, type Tally } from './server-tally.js';
import { TemporaryNginx } from '#compare/nginx/temporary-nginx.js';
import {
  ownStrategies,
  renderNginx,
  triedHeader,
  type Entrance,
  type OwnServer,
  type OwnStrategy,
  type ProxySettings,
} from './upstream-blocks.js';

export interface OwnOptions {
  readonly servers: readonly OwnServer[];
  readonly proxy: ProxySettings;
  readonly request: RequestKind;
  readonly arrivals?: Arrivals | undefined;
  /** Found by a search unless the user gives them. */
  readonly rate?: number | undefined;
  readonly weights?: readonly number[] | undefined;
  /** By default, as many as fit into about a minute. */
  readonly rounds?: number | undefined;
  readonly seconds?: number | undefined;
  readonly seed: number;
  readonly report: (text: string) => void;
}

export const defaultRounds = 4;
const minRounds = 3;
/** Measured time of all rounds, and of all probes of single servers. */
export const roundsMs = 28_000;
const probesMs = 10_000;
const maxProbeMs = 700;
const warmUpMs = 2_000;
/** Slow responses prolong each measurement. Past this time, no further round begins unless the user has asked for it. */
const lastRoundAfterMs = 80_000;
const maxConnections = 512;

export async function compareOwnServers(options: OwnOptions, cleanup: Cleanup): Promise<OwnResult> {
  const comparison = new OwnComparison(options, cleanup);
  return judgeComparison(await comparison.measure());
}

class OwnComparison {
  private readonly beganAtMs = performance.now();

  constructor(
    private readonly options: OwnOptions,
    private readonly cleanup: Cleanup,
  ) {}

  async measure(): Promise<Measurements> {
    const { servers, proxy, report } = this.options;
    const singles = await this.open(
      servers.map((server) => ({ strategy: 'round-robin', servers: [server] })),
    );
    if (singles === undefined) throw new Error('nginx has refused a plain upstream');
    report('warming up the servers');
    const [first = 0, ...otherPorts] = singles;
    const clients = servers.length;
    await this.send(first, { kind: 'closed', connections: 2 * clients, maxRate: ceilingRate }, warmUpMs, {
      otherPorts,
      clients,
    });
    const alone: AloneResult[] = [];
    for (const [index, server] of servers.entries()) {
      report(`measuring ${server.name} alone`);
      alone.push(await measureAlone(server, (connections) => this.probe(singles[index] ?? 0, connections)));
    }
    const none = {
      proxy,
      alone,
      weights: alone.map(() => 1),
      rate: 0,
      seconds: 0,
      loads: new Map(),
      afterwards: [],
    };
    if (alone.some(({ error }) => error !== undefined)) return none;
    const weights = this.options.weights ?? proposeWeights(alone);
    const ports = await this.openStrategies(weights);
    const rate =
      this.options.rate ??
      (await findRate(proposeRate(alone), (tried) => this.tryRate(ports.get('least-conn') ?? 0, tried)));
    const { seconds, loads } = await this.playRounds(ports, rate);
    report('checking that the servers have not changed');
    const afterwards: Tally[] = [];
    for (const port of singles) afterwards.push(await this.probe(port, 1));
    return { proxy, alone, weights, rate, seconds, loads, afterwards };
  }

  /** Leaves out `weighted` if the weights are equal, and `least-time` if this nginx lacks it. */
  private async openStrategies(weights: readonly number[]): Promise<Map<OwnStrategy, number>> {
    const { servers } = this.options;
    const all = ownStrategies.filter((strategy) => strategy !== 'weighted' || new Set(weights).size > 1);
    for (const strategies of [all, all.filter((strategy) => strategy !== 'least-time')]) {
      const ports = await this.open(strategies.map((strategy) => ({ strategy, servers, weights })));
      if (ports !== undefined)
        return new Map(strategies.map((strategy, index) => [strategy, ports[index] ?? 0]));
    }
    throw new Failure('This nginx is too old: `random two` needs 1.15.1.');
  }

  /** Starts an nginx, and returns the port of each upstream. Undefined if nginx does not know a directive. */
  private async open(upstreams: readonly Omit<Entrance, 'port'>[]): Promise<number[] | undefined> {
    const [healthPort = 0, ...ports] = await findFreePorts(upstreams.length + 1);
    const entrances = upstreams.map((upstream, index) => ({ ...upstream, port: ports[index] ?? 0 }));
    const nginx = await this.cleanup.change(async () => {
      const started = new TemporaryNginx(renderNginx(healthPort, entrances, this.options.proxy));
      this.cleanup.defer(() => started.close());
      return started;
    });
    if (await nginx.starts(healthPort)) return ports;
    if (/unknown directive "(least_time|random)"/.test(nginx.log)) return undefined;
    throw new Failure(`nginx did not start:\n${nginx.log}`);
  }

  private async probe(port: number, connections: number): Promise<Tally> {
    const durationMs = Math.min(maxProbeMs, probesMs / (probesPerServer * this.options.servers.length));
    const result = await this.send(port, { kind: 'closed', connections, maxRate: ceilingRate }, durationMs);
    return new ServerTally().add(result).total;
  }

  private async tryRate(port: number, rate: number): Promise<RateTrial> {
    this.options.report(`trying ${rate} requests/s`);
    const result = await this.sendAt(port, rate, 1_000, 0);
    if (fails(new ServerTally().add(result).total)) return 'fails';
    const keepsUp = result.rates.answered + result.total.latency.meanUs * 1e-6 * rate >= 0.95 * rate;
    return keepsUp && result.schedule.kind === 'kept' ? 'keeps-up' : 'falls-behind';
  }

  private async playRounds(
    ports: ReadonlyMap<OwnStrategy, number>,
    rate: number,
  ): Promise<Pick<Measurements, 'seconds' | 'loads'>> {
    const {
      rounds = defaultRounds,
      seconds = roundsMs / 1_000 / defaultRounds / ports.size,
      report,
    } = this.options;
    const isTimed = (this.options.rounds ?? this.options.seconds) === undefined;
    const loads = new Map([...ports.keys()].map((strategy): [OwnStrategy, LoadResult[]] => [strategy, []]));
    let current = 0;
    for (const [strategy, round] of alternate([...ports.keys()], rounds)) {
      if (
        round > current &&
        round > minRounds - 1 &&
        isTimed &&
        performance.now() - this.beganAtMs > lastRoundAfterMs
      )
        break;
      if (round > current) report(`round ${round} of ${rounds}, at ${rate} requests/s`);
      current = round;
      loads.get(strategy)?.push(await this.sendAt(ports.get(strategy) ?? 0, rate, 1_000 * seconds, round));
    }
    return { seconds, loads };
  }

  /** All strategies of a round get the same requests at the same times. */
  private sendAt(port: number, rate: number, durationMs: number, round: number): Promise<LoadResult> {
    const { arrivals, seed } = this.options;
    const loop = {
      kind: 'open',
      shape: { kind: 'constant', rate },
      arrivals,
      connections: maxConnections,
    } as const;
    return this.send(port, loop, durationMs, { seed: seed + round, warmUpMs: 200 });
  }

  private send(
    port: number,
    loop: LoadPlan['loop'],
    durationMs: number,
    change: Partial<LoadPlan> = {},
  ): Promise<LoadResult> {
    const { request, proxy, seed } = this.options;
    const plan: LoadPlan = {
      host: '127.0.0.1',
      port,
      kinds: [request],
      loop,
      durationMs: Math.round(durationMs),
      warmUpMs: 100,
      timeoutMs: 2 * proxy.timeoutMs,
      seed,
      clients: 1,
      sharesAddress: true,
      groupHeader: triedHeader,
      workers: 1,
      keepLog: true,
      ...change,
    };
    return runLoad(plan, { signal: this.cleanup.interruption });
  }
}
