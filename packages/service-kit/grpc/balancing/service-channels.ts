import { Chooser } from '#protocols/balancing/chooser.js';
import { splitCanaries } from '#protocols/balancing/target.js';
import { batching } from '../../config/batching.js';
import type { Metrics } from '../../metrics/metrics.js';
import type { CallOutcome } from '../../traffic/traffic.js';
import type { Callees } from '../../balancing/callees.js';

/** A stream to one instance. */
export interface ServedChannel {
  readonly isOpen: boolean;
  close(): void;
}

interface ServiceChannelsParts<Channel extends ServedChannel> {
  readonly service: string;
  readonly callees: Callees;
  /** Name of the sending process. */
  readonly self: string;
  readonly connect: (address: string) => Channel;
  readonly metrics: Pick<Metrics, 'balancingChoices' | 'traffic'>;
  /** Monotonic. */
  readonly nowMs?: () => number;
}

/** Time after which a message counts as unanswered by its instance. */
const answerWithinMs = 2_000;
/** Maximum number of unanswered messages. The oldest are removed. */
const maxRemembered = 4_096;

interface Sent {
  readonly address: string;
  readonly atMs: number;
}

/**
 * Keeps one stream to each instance of a service, and chooses one for the messages by the current strategy.
 * New instances get a stream, and removed ones lose theirs.
 */
export class ServiceChannels<Channel extends ServedChannel> {
  private readonly channels = new Map<string, Channel>();
  private readonly sent = new Map<string, Sent>();
  private readonly stop: () => void;
  private readonly nowMs: () => number;
  private chooser: Chooser;
  private chosenThisTurn: string | undefined;
  /** Instances that should get messages, as long as one of them has a stream. */
  private wanted: ReadonlySet<string> = new Set();

  constructor(private readonly parts: ServiceChannelsParts<Channel>) {
    this.nowMs = parts.nowMs ?? (() => performance.now());
    this.chooser = new Chooser(parts.callees.strategy, parts.self);
    this.follow();
    this.stop = parts.callees.onChange(() => this.follow());
  }

  get all(): readonly Channel[] {
    return [...this.channels.values()];
  }

  /** The streams to the instances that may get requests, and are no canaries. */
  get stable(): readonly Channel[] {
    const { callees, service } = this.parts;
    return splitCanaries(callees.targets(service)).stable.flatMap(
      ({ address }) => this.channels.get(address) ?? [],
    );
  }

  /**
   * Returns the stream on which to send a message, or undefined if no stream is open. All messages of one turn of the
   * event loop get the same stream, so that the receiving instance executes them as one batch. Without batching, the
   * load-balancing strategy picks a stream for each message.
   *
   * @param key the value that the strategy `consistent-hash` hashes. That strategy always picks a stream for each
   * message.
   */
  choose(key: string): Channel | undefined {
    const address = this.addressOfTurn() ?? this.chooseAddress(key);
    if (address === undefined) return undefined;
    this.parts.metrics.balancingChoices.inc({ address });
    return this.channels.get(address);
  }

  private addressOfTurn(): string | undefined {
    const address = this.chosenThisTurn;
    return address !== undefined && this.isOpen(address) ? address : undefined;
  }

  private chooseAddress(key: string): string | undefined {
    const choice = { key, nowMs: this.nowMs(), random: Math.random };
    const address =
      this.chooser.choose({ ...choice, isUsable: (one) => this.wanted.has(one) && this.isOpen(one) }) ??
      // An instance that counts as dead may be alive if its stream is open. It is the last resort.
      this.chooser.choose({ ...choice, isUsable: (one) => this.isOpen(one) });
    if (batching.isEnabled && this.chooser.strategy !== 'consistent-hash') {
      this.chosenThisTurn = address;
      setImmediate(() => (this.chosenThisTurn = undefined));
    }
    return address;
  }

  private isOpen(address: string): boolean {
    return this.channels.get(address)?.isOpen === true;
  }

  /** Records a sent message. Its response has the same `id`. */
  noteSent(channel: Channel, id: string): void {
    const address = this.addressOf(channel);
    if (address === undefined) return;
    const nowMs = this.nowMs();
    this.giveUpOld(nowMs);
    // A repeated message means that the first one had no response.
    this.forget(id, 'timeout', nowMs);
    this.sent.set(id, { address, atMs: nowMs });
    this.chooser.begun(address);
  }

  /** @param outcome `failure` if the instance has rejected the message */
  noteAnswered(id: string, outcome: Exclude<CallOutcome, 'timeout'>): void {
    this.forget(id, outcome, this.nowMs());
  }

  close(): void {
    this.stop();
    for (const channel of this.channels.values()) channel.close();
  }

  private follow(): void {
    const { callees, service, self, connect } = this.parts;
    const { strategy } = callees;
    if (strategy !== this.chooser.strategy) {
      this.chooser = new Chooser(strategy, self);
      this.chosenThisTurn = undefined;
      this.sent.clear();
    }
    const addresses = callees.addresses(service);
    // An empty view keeps the existing streams.
    if (addresses.length === 0) return;
    for (const address of addresses) {
      if (!this.channels.has(address)) this.channels.set(address, connect(address));
    }
    const known = new Set(addresses);
    for (const [address, channel] of this.channels) {
      if (known.has(address)) continue;
      channel.close();
      this.channels.delete(address);
    }
    const targets = callees.targets(service);
    this.wanted = new Set(targets.map(({ address }) => address));
    const others = addresses.filter((address) => !this.wanted.has(address));
    this.chooser.update([...targets, ...others.map((address) => ({ address, weight: 1 }))]);
  }

  private addressOf(channel: Channel): string | undefined {
    for (const [address, one] of this.channels) if (one === channel) return address;
    return undefined;
  }

  private giveUpOld(nowMs: number): void {
    for (const [key, { atMs }] of this.sent) {
      if (nowMs - atMs < answerWithinMs && this.sent.size < maxRemembered) return;
      this.forget(key, 'timeout', nowMs);
    }
  }

  private forget(key: string, outcome: CallOutcome, nowMs: number): void {
    const sent = this.sent.get(key);
    if (sent === undefined) return;
    this.sent.delete(key);
    this.parts.metrics.traffic.countMessage(sent.address, outcome);
    this.chooser.ended(sent.address, { tookMs: nowMs - sent.atMs, ok: outcome !== 'timeout', nowMs });
  }
}
