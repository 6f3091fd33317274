import { isDeepStrictEqual } from 'node:util';
import { strategyOf, type Balancing } from '#client/balancing-client.js';
import type {
  BalancedInstance,
  BalancingUpdate,
  ObservedFault,
  Ranking,
} from '#contract/console/balancing.js';
import { slowLimitMs, sumOf } from '#contract/console/latencies.js';
import { servesRequests } from '#contract/faults/serves-requests.js';
import { fullWeight } from '#protocols/balancing/strategy.js';
import type { LiveHub } from '../live/live-hub.js';
import type { Observation } from '../live/observed-process.js';
import { RepeatedRead } from '../live/repeated-read.js';
import type { ShopReading } from '../live/shop-observer.js';
import type { RunningShop } from '../shop/running-shop.js';
import type { Controls } from './controls.js';
import { History } from './history.js';
import type { OwnRequests } from './own-requests.js';
import { withSentence } from './ranking-texts.js';
import { rank } from './ranking.js';
import { addTallies, emptyTally, figuresOf, tallyOf } from './tally.js';
import type { Tour } from './tour.js';

/** The instances report the console's last requests within this time. They must not look like the user's own load. */
const drainMs = 1_800;

type Viewer = (update: BalancingUpdate) => void;

/** Turns the observer's readings into the picture of the Load screen, while a page shows it or a test runs. */
export class Recorder {
  history = new History();
  tour: Tour | undefined;
  private instances: readonly BalancedInstance[] = [];
  private sentRanking: Ranking | undefined;
  /** The history that each page has received. */
  private readonly viewers = new Map<Viewer, History | undefined>();
  private readonly setting: RepeatedRead<Balancing>;
  private readonly strategyInForce: RepeatedRead<string | undefined>;
  /** The latest responses. A lost response must not look like a change. */
  private known: { stage?: number; balancing?: Balancing | undefined; strategy?: string | undefined } = {};
  private sentAtMs = -Infinity;
  private readAtMs: number | undefined;

  constructor(
    private readonly shop: RunningShop,
    private readonly hub: LiveHub,
    private readonly controls: Controls,
    private readonly ownRequests: OwnRequests,
  ) {
    this.setting = new RepeatedRead(() => shop.control.balancing.read(), 0);
    this.strategyInForce = new RepeatedRead(() => strategyOf(shop.frontDoor.url), 0);
  }

  /** @returns the function that ends the subscription */
  subscribe(viewer: Viewer): () => void {
    this.viewers.set(viewer, undefined);
    void this.readSetting();
    // The observer works only while the hub has a listener, and a hidden page has closed its other stream.
    const unsubscribe = this.hub.subscribe(() => undefined);
    return () => {
      unsubscribe();
      this.viewers.delete(viewer);
      if (this.viewers.size === 0 && this.controls.state !== 'changed') this.pause();
    };
  }

  async readSetting(): Promise<void> {
    if (this.shop.has('control-plane')) await this.setting.refresh();
  }

  /** Ranks the settings under the load and the faults of the latest period. */
  rank(): Ranking {
    const { rounds, periods, finished } = this.history;
    const current = periods.at(-1)?.conditions;
    if (current === undefined) return { verdict: 'open', slowLimitMs, settings: [] };
    // A tour's result stands until a new setting, load or fault is measured.
    if (finished?.settings.some(({ conditions }) => isDeepStrictEqual(conditions, current))) return finished;
    return withSentence(rank(rounds, current, this.instances));
  }

  /** Returns the ranking of the latest load and faults under which a setting has won. */
  rankLatestWinner(): Ranking | undefined {
    const { rounds, periods } = this.history;
    const shown = this.rank();
    if (shown.verdict === 'winner') return shown;
    return periods
      .map(({ conditions }) => rank(rounds, conditions, this.instances))
      .findLast(({ verdict }) => verdict === 'winner');
  }

  record(reading: ShopReading): void {
    const { controls, history } = this;
    if (this.viewers.size === 0 && controls.state !== 'changed') return this.pause();
    const { stage } = reading;
    const known = this.known.stage === stage ? this.known : {};
    const setting = this.shop.has('control-plane') ? this.setting.latest() : undefined;
    const balancing = setting === undefined ? known.balancing : withChosenWeights(setting);
    const inForce = reading.hasNginx ? (this.strategyInForce.latest() ?? known.strategy) : undefined;
    this.known = { stage, balancing, strategy: inForce };
    const strategy = balancing?.frontDoor ?? inForce;
    const conditions = { stage, load: controls.sender?.load, strategy, balancing, faults: faultsOf(reading) };
    const processes = reading.processes.filter(({ service }) => servesRequests(service));
    const reported = processes.map(tallyOf).reduce(addTallies, emptyTally);
    const isOwn = this.ownRequests.explain(figuresOf(reported).requests) && controls.sender === undefined;
    // The console's own customers also see the time before an instance, and the errors of nginx.
    const tally = isOwn ? emptyTally : { ...reported, ...controls.sender?.take() };
    this.instances = processes.map((process) => describeInstance(process, reading));
    const faulty = this.instances.filter(({ name }) =>
      conditions.faults.some((fault) => fault.name === name),
    );
    const queued = sumOf(faulty.map(({ inFlight }) => inFlight));
    const nowMs = Math.round(performance.now());
    if (controls.sender !== undefined || controls.isPreparing) this.sentAtMs = nowMs;
    if (controls.sender === undefined && nowMs - this.sentAtMs < drainMs) history.endPeriod();
    else if (this.readAtMs !== undefined)
      history.add(conditions, { ...tally, durationMs: nowMs - this.readAtMs }, strategy === inForce, queued);
    this.readAtMs = nowMs;
    this.send(conditions);
  }

  private pause(): void {
    this.readAtMs = undefined;
    this.history.endPeriod();
  }

  private send(conditions: BalancingUpdate['conditions']): void {
    const { controls, history, instances } = this;
    const state = { conditions, instances, control: controls.state, hasTraffic: history.hasTraffic };
    const ranking = this.rank();
    const isRankingNew = !isDeepStrictEqual(ranking, this.sentRanking);
    this.sentRanking = ranking;
    for (const [viewer, received] of this.viewers) {
      const isComplete = received !== history;
      const from = isComplete ? 0 : -1;
      viewer({
        ...state,
        isComplete,
        samples: history.samples.slice(from),
        periods: history.periods.slice(from),
        ranking: isComplete || isRankingNew ? ranking : undefined,
        tour: this.tour?.progress,
        tourEnd: this.tour?.earlyEnd,
      });
      this.viewers.set(viewer, history);
    }
  }
}

function withChosenWeights(balancing: Balancing): Balancing {
  const chosen = Object.entries(balancing.weights).filter(([, weight]) => weight !== fullWeight);
  return { ...balancing, weights: balancing.adaptive ? {} : Object.fromEntries(chosen) };
}

/** A process counts as killed for as long as it is down, whatever has ended it. */
function faultsOf({ faults, disturbances, processes }: ShopReading): ObservedFault[] {
  const injected = faults.map(({ id, what, where, verb }): ObservedFault => {
    const listed = disturbances.find((disturbance) => disturbance.id === id);
    if (listed === undefined) return { name: where, what, ...(verb === 'drain' && { verb }) };
    const { id: _id, leftMs: _leftMs, ...fields } = listed;
    return { ...fields, what };
  });
  const down = processes
    .filter(
      ({ name, state }) =>
        state === 'down' && !injected.some((fault) => fault.name === name && fault.verb === 'kill'),
    )
    .map(({ name }) => ({ name, verb: 'kill', what: 'kill' }) as const);
  return [...injected, ...down].sort((left, right) =>
    (left.name + left.what).localeCompare(right.name + right.what),
  );
}

function describeInstance(
  { name, service, state, now }: Observation,
  { members }: ShopReading,
): BalancedInstance {
  const isEjected = members?.members.some((member) => member.name === name && member.ejected === true);
  const pulse = state === 'down' ? undefined : now?.pulse;
  const inFlight = (pulse?.inFlight ?? 0) + (pulse?.incomingCalls.inFlight ?? 0);
  if (state !== 'responding') return { name, service, inFlight, state };
  return { name, service, inFlight, state: isEjected ? 'ejected' : undefined };
}
