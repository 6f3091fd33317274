/** Compares nginx configurations on servers that the user runs. */
import type { Arrivals, RequestKind } from '#load/load-plan.js';
import type { ParsedRequest } from '#load/requests/parse-request.js';
import { toKinds } from '#load/requests/request-kinds.js';
import type { Cleanup } from '#shop-access/cleanup.js';
import {
  awaitResponse,
  ceilingRate,
  hasTimeouts,
  isRejecting,
  measureAlone,
  proposeRate,
  proposeWeights,
  type AloneResult,
  type Probe,
} from './measure-alone.js';
import {
  canDerive,
  deriveCandidate,
  isRoundRobin,
  ownStrategies,
  type Candidate,
  type OwnServer,
  type OwnStrategy,
} from './nginx/candidate.js';
import { needsClients } from './nginx/harness.js';
import { evenSequence } from './replay/even-sequence.js';
import { planReplay, type Replay } from './replay/plan-replay.js';
import { Timeline } from './replay/timeline.js';
import { percentileOf, type FigureName } from './rule/figures.js';
import type { Judgement } from './rule/judge.js';
import { race, type Race, type Turn } from './rule/race.js';
import { retriedError } from './send-block.js';
import { maxConnections, TestBed, type NginxBlock } from './test-bed.js';

export interface OwnOptions {
  readonly servers: readonly OwnServer[];
  /** The user's candidates, the baseline first. */
  readonly own: readonly Candidate[];
  /** The built-in candidates differ from this configuration only in their balancing. */
  readonly base: Candidate;
  /** By default, the strategies that the measurements suggest. */
  readonly strategies?: readonly OwnStrategy[] | undefined;
  /** With all their headers. */
  readonly requests: readonly ParsedRequest[];
  /** True if the user has typed the paths. */
  readonly isTyped: boolean;
  /** Replays the log's own times at this multiple of its speed, instead of a constant rate. */
  readonly speed?: number | undefined;
  readonly nginxVersion: string;
  readonly by: FigureName;
  readonly timeoutMs: number;
  readonly budgetMs: number;
  readonly seed: number;
  readonly arrivals?: Arrivals | undefined;
  /** Measured or derived, unless the user gives them. */
  readonly rate?: number | undefined;
  readonly weights?: readonly number[] | undefined;
  readonly rounds?: number | undefined;
  readonly seconds?: number | undefined;
  readonly warmUpMs?: number | undefined;
}

export interface Measurements {
  readonly beganAtMs: number;
  readonly replay: Replay;
  readonly kinds: readonly RequestKind[];
  readonly emptyVariables: readonly string[];
  /** With `speed`: the share of the log's time that the blocks have covered. */
  readonly coveredShare?: number | undefined;
  /** Empty if the replay differs from the log. */
  readonly alone: readonly AloneResult[];
  readonly weights: readonly number[];
  readonly rate: number;
  /** Present if the search has lowered the rate that the capacities suggested. */
  readonly lowered?: { readonly from: number; readonly cause: 'servers' | 'load-tester' } | undefined;
  readonly warmUpMs: number;
  /** Present if the servers answer a repeated request faster: the time that their caches need under a candidate. */
  readonly cacheWarmUpMs?: number | undefined;
  readonly candidates: readonly Candidate[];
  /** Absent if the replay differs from the log, or if a server fails alone. */
  readonly race?: Race<NginxBlock>;
  readonly died?: { readonly server: string; readonly error: string } | undefined;
}

/** A server alone gets at most this share of the user's rate, so that jitter does not trip a limit at that rate. */
const aloneShare = 0.9;
const maxBackOffs = 3;
const minRequestsPerBlock = 30;
/** With more late requests, the load is no longer the load of the schedule. */
export const maxLateShare = 0.25;
/** A load tester that needs a smaller share of a core is late because of other programs, and a lower rate would not help. */
const minBusyShare = 0.2;
const retriedStatuses = [429, 500, 502, 503, 504];

export class OwnComparison {
  private readonly beganAtMs = performance.now();
  private readonly bed: TestBed;
  /** A candidate keeps its text from its first block on. */
  private readonly candidates = new Map<string, Candidate>();
  private kinds: readonly RequestKind[] = [];
  private timeline: Timeline | undefined;
  /** The place in the timeline at which each round begins. */
  private readonly roundStartsMs = [0];
  private alone: readonly AloneResult[] = [];
  private weights: readonly number[];
  private cacheWarmUpMs: number | undefined;
  private died: Measurements['died'];
  /** Counts the loads outside the rounds, so that each has requests of its own. */
  private loads = 0;

  constructor(
    private readonly options: OwnOptions,
    cleanup: Cleanup,
    private readonly report: (text: string) => void,
  ) {
    this.bed = new TestBed({ ...options, hasClients: options.own.some(needsClients) }, cleanup);
    this.weights = options.servers.map(() => 1);
  }

  async measure(): Promise<Measurements> {
    const { servers, own, budgetMs, rate, speed, seed, isTyped } = this.options;
    const { beganAtMs, bed } = this;
    // A mistake in a candidate shows before any server gets a request.
    for (const candidate of own) await bed.ask(candidate, undefined, async () => undefined);
    this.report('checking the routes and the statuses');
    const limits = {
      rate: this.ceiling,
      concurrency: servers.length,
      untilMs: performance.now() + budgetMs / 20,
    };
    // With retries, one failing server does not look like a difference from the log.
    const checked = [{ ...this.derive('retry'), name: this.options.base.name }, ...own.slice(1)];
    const replay = await planReplay(this.options.requests, checked, bed, limits);
    this.kinds = toKinds(replay.requests, [], isTyped);
    if (speed !== undefined) this.timeline = new Timeline(replay.requests, speed, seed);
    if (!replay.checks.some(({ differs }) => differs)) {
      this.report('measuring each server alone');
      const untilMs = performance.now() + budgetMs / 5;
      this.alone = await measureAlone(servers, this.probe, { ceiling: this.ceiling, untilMs });
    }
    const { alone, kinds, weights } = this;
    const found = { beganAtMs, replay, kinds, alone, emptyVariables: bed.emptyVariables };
    if (alone.length === 0 || alone.some(({ error }) => error !== undefined))
      return { ...found, weights, rate: rate ?? 0, warmUpMs: 0, candidates: [] };
    return { ...found, ...(await this.compare()) };
  }

  private async compare(): Promise<
    Omit<Measurements, 'beganAtMs' | 'replay' | 'kinds' | 'alone' | 'emptyVariables'>
  > {
    const { budgetMs, by, seed, rounds, seconds } = this.options;
    const { beganAtMs, alone, timeline } = this;
    this.weights = this.options.weights ?? proposeWeights(alone);
    const givenRate = timeline?.rate ?? this.options.rate;
    const { rate, lowered } =
      givenRate === undefined ? await this.findRate() : { rate: givenRate, lowered: undefined };
    this.cacheWarmUpMs = await this.findCaches(rate);
    const slowestMs = Math.max(...alone.map(({ latencyMs }) => latencyMs));
    const warmUpMs =
      this.options.warmUpMs ??
      Math.max(100, 1.5 * slowestMs, Math.min(this.cacheWarmUpMs ?? 0, budgetMs / 30));
    const firstSeconds = Math.max(
      1,
      Math.min(budgetMs / 60_000, minRequestsPerBlock / rate),
      (2 * slowestMs) / 1_000,
    );
    const track = {
      names: () => this.suggest(),
      measure: (name: string, turn: Turn) => this.measureBlock(name, turn, rate, warmUpMs),
      goesOn: (round: number, judgement: Judgement) => this.afterRound(round, judgement),
      elapsedMs: () => performance.now() - beganAtMs,
    };
    this.report(`comparing ${this.suggest().join(', ')} at ${Number(rate.toPrecision(3))} requests/s`);
    const raced = await race(track, { by, seed, budgetMs, firstSeconds, rounds, seconds });
    const { weights, cacheWarmUpMs, died } = this;
    const candidates = [...this.candidates.values()];
    const coveredShare = timeline && Math.min(1, (this.roundStartsMs.at(-1) ?? 0) / timeline.lengthMs);
    return { weights, rate, lowered, warmUpMs, cacheWarmUpMs, candidates, race: raced, died, coveredShare };
  }

  private get ceiling(): number {
    return this.options.rate === undefined ? ceilingRate : aloneShare * this.options.rate;
  }

  /** Returns the names of the candidates, the baseline first. */
  private suggest(): string[] {
    const { own, base, strategies, nginxVersion } = this.options;
    const hasWeights = new Set(this.weights).size > 1;
    const retriable = [retriedError, ...retriedStatuses.map((status) => `status ${status}`)];
    const hasFailures = retriable.some((error) => this.bed.seenErrors.has(error));
    const isSuggested = (name: OwnStrategy): boolean => {
      if (name === 'round-robin') return own.length === 0 || !isRoundRobin(base);
      if (name.startsWith('weighted')) return hasWeights;
      if (name.endsWith('retry')) return hasFailures;
      return name !== 'hash-uri' || this.cacheWarmUpMs !== undefined;
    };
    const chosen =
      strategies ?? ownStrategies.filter((name) => isSuggested(name) && canDerive(name, base, nginxVersion));
    for (const candidate of own) this.candidates.set(candidate.name, candidate);
    for (const name of chosen) this.candidates.getOrInsertComputed(name, () => this.derive(name));
    return [...own.map(({ name }) => name), ...chosen];
  }

  private derive(name: OwnStrategy): Candidate {
    const { base, servers } = this.options;
    // nginx's own 502 looks like a 502 of the server, and a retry for it does no harm.
    const retried = retriedStatuses.filter(
      (status) => status === 503 || this.bed.seenErrors.has(`status ${status}`),
    );
    return deriveCandidate(name, base, { servers, weights: this.weights, retried });
  }

  private readonly probe: Probe = (server, connections, durationMs, warmUpMs = 0) => {
    const { kinds } = this;
    const seed = this.nextSeed();
    const loop = { kind: 'closed', connections, maxRate: this.ceiling } as const;
    const load = { kinds, sequence: evenSequence(kinds, seed), loop, durationMs, warmUpMs, seed };
    return this.bed.send(this.options.base, load, server);
  };

  private nextSeed(): number {
    return this.options.seed - ++this.loads;
  }

  private sendAt(
    candidate: Candidate,
    rate: number,
    durationMs: number,
    seed = this.nextSeed(),
    warmUpMs = 0,
    { timesMs, sequence }: Partial<ReturnType<Timeline['cut']>> = {},
  ): Promise<NginxBlock> {
    const { arrivals } = this.options;
    const loop = {
      kind: 'open',
      shape: { kind: 'constant', rate },
      arrivals,
      timesMs,
      connections: maxConnections,
    } as const;
    return this.bed.send(candidate, { kinds: this.kinds, sequence, loop, durationMs, warmUpMs, seed });
  }

  /** Lowers the proposed rate until the servers keep up. Servers on one machine can do less than the sum of their capacities. */
  private async findRate(): Promise<Pick<Measurements, 'rate' | 'lowered'>> {
    const from = proposeRate(this.alone);
    const usualMs = Math.max(...this.alone.map(({ latencyMs }) => latencyMs));
    let found: Pick<Measurements, 'rate' | 'lowered'> = { rate: from };
    const findLimit = async (): Promise<'servers' | 'load-tester' | undefined> => {
      this.report(`trying ${found.rate} requests/s`);
      const [beganAtMs, usageBefore] = [performance.now(), process.cpuUsage()];
      // This candidate never takes a server out, so its errors are the servers' own.
      const block = await this.sendAt(
        this.derive('least-conn-retry'),
        found.rate,
        1_000,
        undefined,
        200 + usualMs,
      );
      const { user, system } = process.cpuUsage(usageBefore);
      const isBusy = (user + system) / 1_000 > minBusyShare * (performance.now() - beganAtMs);
      if (isBusy && block.late > maxLateShare * block.requests) return 'load-tester';
      return isRejecting(block) || percentileOf([block], 0.5) > 3 * usualMs + 30 ? 'servers' : undefined;
    };
    for (let backOffs = 0; backOffs < maxBackOffs; backOffs++) {
      // One stall can spoil a trial, and at a lower rate the choice may not matter.
      const cause = (await findLimit()) && (await findLimit());
      if (cause === undefined) break;
      found = { rate: Math.ceil(0.6 * found.rate), lowered: { from, cause } };
    }
    return found;
  }

  /** Sends a few requests twice, to the same servers. If that is faster, returns the time in which each address comes twice. */
  private async findCaches(rate: number): Promise<number | undefined> {
    const addresses = new Set(this.kinds.flatMap(({ recorded = [] }) => recorded.map(({ path }) => path)))
      .size;
    if (addresses < 2 * this.options.servers.length) return undefined;
    this.report('looking for caches');
    const gentleRate = Math.min(rate / 2, 100);
    const durationMs = (1_000 * Math.max(6, Math.min(30, addresses / 4, gentleRate))) / gentleRate;
    let [faster, same] = [0, 0];
    while (faster < 2 && same < 2) {
      const seed = this.nextSeed();
      const send = async (): Promise<number> =>
        (await this.sendAt(this.derive('round-robin'), gentleRate, durationMs, seed)).total.meanMs;
      const [firstMs, secondMs] = [await send(), await send()];
      if (secondMs + 1 < 0.75 * firstMs) faster += 1;
      else same += 1;
    }
    return faster < 2 ? undefined : (2_000 * addresses) / rate;
  }

  private async measureBlock(
    name: string,
    { round, seconds }: Turn,
    rate: number,
    warmUpMs: number,
  ): Promise<NginxBlock> {
    const candidate = this.candidates.get(name) ?? this.options.base;
    const fromMs = this.roundStartsMs[round - 1] ?? 0;
    this.roundStartsMs[round] = fromMs + 1_000 * seconds;
    const part = this.timeline?.cut(fromMs, warmUpMs, 1_000 * seconds);
    const block = await this.sendAt(
      candidate,
      rate,
      1_000 * seconds,
      this.options.seed + round,
      warmUpMs,
      part,
    );
    const sent = rate * (seconds + warmUpMs / 1_000);
    for (const server of this.alone) {
      // A server may still work on requests that were given up. Its next response shows that its queue is gone.
      // And nginx would hide a server that has stopped, by sending its requests to the other servers.
      const isSuspect =
        hasTimeouts(block) || block.complaints.some(({ address }) => address === server.address);
      const queuedMs = Math.min(this.options.budgetMs / 3, (1_000 * sent) / server.capacity);
      const error =
        isSuspect && this.died === undefined && (await awaitResponse(server, this.probe, 20, queuedMs));
      if (typeof error === 'string') this.died = { server: server.name, error };
    }
    return block;
  }

  private afterRound(round: number, { leader }: Judgement): boolean {
    this.report(`round ${round}: ${leader === undefined ? 'no candidate is ahead' : `${leader} is ahead`}`);
    return this.died === undefined;
  }
}
