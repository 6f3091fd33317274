import type { CacheLogger, CacheMetrics } from './observers.js';
import { isRefusedWrite, probeWrite, readPromotion, whyUnsupported } from './redis-checks.js';
import { newScriptedRedis, type RedisConfig, type ScriptedRedis } from './redis-client.js';

/**
 * Timeout of a command, as a multiple of the silence after which readers stop waiting (2 s in all). It
 * removes commands that block the ones behind them.
 */
const silencesOfACommand = 8;
/** Interval of the probes while Redis is silent. */
const probeMs = 200;
/**
 * A connection that has been useless for so long is replaced. After a failover it still leads to the vanished or
 * demoted server, while the address leads to the new primary.
 */
const maxUselessMs = 3_000;
/** The start of a process does not wait longer to learn which kind of server Redis is. */
const maxStartMs = 3_000;

/**
 * The connection to Redis. Without Redis, reads use the database. After one command without a response, Redis
 * counts as unavailable until it responds to a probe. So only one read waits for the timeout.
 */
export class CacheStore {
  private readonly redis: ScriptedRedis;
  private answers = false;
  private refuses = false;
  /** The latest failover of Redis that this process has seen, and whether it has yet to act on it. */
  private promotion: string | undefined;
  private isPromotionNew = false;
  private unsupported: string | undefined;
  private uselessSinceMs: number | undefined;
  private isOutageLogged = false;
  private readonly firstContact = Promise.withResolvers<void>();
  private closed = false;
  private returning = false;
  private probe: NodeJS.Timeout | undefined;
  private readonly listeners: (() => Promise<void>)[] = [];

  constructor(
    private readonly config: RedisConfig,
    private readonly metrics: CacheMetrics | undefined,
    private readonly logger: CacheLogger,
    /** A cache that is slower than the database is useless. */
    private readonly watch = new SilenceWatch(),
  ) {
    this.redis = newScriptedRedis(config, silencesOfACommand * watch.silentMs);
    this.redis.on('connect', () => this.redis.stream.on('data', () => this.watch.heard()));
    this.redis.on('ready', () => void this.inspect());
    this.redis.on('error', (error: Error) => this.goAway(error));
    this.redis.on('close', () => {
      this.firstContact.resolve();
      this.goAway();
    });
    // ioredis gives up for good if a Sentinel announces the new primary during an attempt to connect.
    this.redis.on('end', () => setTimeout(() => this.connectAgain(), probeMs).unref());
  }

  /**
   * Waits for the first contact. A Redis that is down does not prevent the start.
   *
   * @throws Error if the address leads to a Sentinel or to a Redis Cluster
   */
  async requireSupported(): Promise<void> {
    const timer = setTimeout(() => this.firstContact.resolve(), maxStartMs);
    await this.firstContact.promise;
    clearTimeout(timer);
    if (this.unsupported === undefined) return;
    this.close();
    throw new Error(this.unsupported);
  }

  /** True from a refused write until Redis is in use again. Its entries miss the invalidations of that time. */
  get refusesWrites(): boolean {
    return this.refuses;
  }

  /**
   * For listeners: Redis may lack invalidations of any process. It has refused them, or it is a promoted replica, which
   * lacks the latest writes of its former primary.
   */
  get missesInvalidations(): boolean {
    return this.refuses || this.isPromotionNew;
  }

  /** Whether Redis responded to the latest command. */
  get up(): boolean {
    return this.answers;
  }

  /** The listener runs when Redis responds again, before the first read. */
  onReturn(listener: () => Promise<void>): void {
    this.listeners.push(listener);
  }

  /** Undefined if Redis is unavailable. `command` is the label in the metrics. */
  async run<T>(command: string, work: (redis: ScriptedRedis) => Promise<T>): Promise<T | undefined> {
    return this.answers ? this.attempt(command, work) : undefined;
  }

  /** For listeners, which run while `run` still rejects commands. */
  async attempt<T>(command: string, work: (redis: ScriptedRedis) => Promise<T>): Promise<T | undefined> {
    const beganAtMs = performance.now();
    const count = (outcome: 'success' | 'failure' | 'timeout'): void => {
      this.metrics?.redis.observe({ command, outcome }, (performance.now() - beganAtMs) / 1_000);
      this.metrics?.traffic.countCall('redis', outcome);
    };
    try {
      const result = await this.watch.guard(work(this.redis));
      count('success');
      return result;
    } catch (error) {
      const timeout =
        error instanceof Silence || (error instanceof Error && error.message === 'Command timed out');
      count(timeout ? 'timeout' : 'failure');
      if (timeout || isRefusedWrite(error)) this.goAway(error);
      else if (this.redis.status === 'ready')
        this.logger.warn({ err: error, command }, 'Redis refused a command');
      return undefined;
    }
  }

  /** Returns a further client for a subscription, which the caller connects and closes. It never reconnects. */
  newListener(): ScriptedRedis {
    return newScriptedRedis(this.config, maxUselessMs, 'listener');
  }

  close(): void {
    this.closed = true;
    clearTimeout(this.probe);
    this.watch.stop();
    this.redis.disconnect();
  }

  private connectAgain(): void {
    if (!this.closed) this.redis.connect().catch(() => undefined);
  }

  private async inspect(): Promise<void> {
    this.uselessSinceMs = undefined;
    this.unsupported = await whyUnsupported(this.redis);
    if (this.unsupported === undefined) await this.comeBack();
    else this.logger.error({}, this.unsupported);
    this.firstContact.resolve();
  }

  private goAway(error?: Error): void {
    this.returning = false;
    const isRefusal = isRefusedWrite(error);
    this.metrics?.redisUp.set(0);
    // A silent Redis keeps its connections.
    this.metrics?.traffic.noteServer(
      'redis',
      this.redis.status === 'ready' && !isRefusal ? 'silent' : 'down',
    );
    if (isRefusal && !this.refuses)
      this.logger.warn({ err: error }, 'Redis refuses writes; reads go to the database');
    else if (!this.isOutageLogged && !this.closed)
      this.logger.warn({ err: error }, 'Redis cannot be reached; reads go to the database');
    this.isOutageLogged = true;
    this.refuses ||= isRefusal;
    this.answers = false;
    // A lost connection reports its return; a silent one needs probes.
    if (this.redis.status === 'ready') this.probeLater();
  }

  private probeLater(): void {
    if (this.closed || this.probe !== undefined) return;
    const uselessMs = performance.now() - (this.uselessSinceMs ??= performance.now());
    this.probe = setTimeout(() => {
      this.probe = undefined;
      if (this.answers || this.redis.status !== 'ready') return;
      if (uselessMs > maxUselessMs) this.redis.stream.destroy();
      else void this.comeBack();
    }, probeMs);
    this.probe.unref();
  }

  private async comeBack(): Promise<void> {
    if (this.closed || this.returning || this.answers || this.unsupported !== undefined) return;
    this.returning = true;
    const answer = await this.attempt('ping', (redis) =>
      Promise.all([probeWrite(redis), readPromotion(redis)]),
    );
    const promotion = answer?.[1] ?? this.promotion;
    this.isPromotionNew ||= promotion !== this.promotion;
    this.promotion = promotion;
    // Invalidations are sent before this process reads from Redis again.
    if (answer !== undefined) await Promise.all(this.listeners.map((listener) => listener()));
    if (!this.returning) return;
    this.returning = false;
    if (answer === undefined) return this.probeLater();
    this.answers = true;
    this.refuses = false;
    this.isPromotionNew = false;
    this.isOutageLogged = false;
    this.uselessSinceMs = undefined;
    this.metrics?.redisUp.set(1);
    this.metrics?.traffic.noteServer('redis', 'responding');
    this.logger.info({}, 'Redis answers');
  }
}

/** Number of turns of the event loop without a response that count as silence, and their minimum distance. */
const usualTurns = 5;
const turnMs = 50;

/**
 * Detects a silent server. It counts turns of the event loop, not milliseconds: a process that was busy, or
 * had no CPU, reads the received responses at its next turn. So its own delay does not count as silence.
 */
export class SilenceWatch {
  private readonly waiting = new Set<(error: Error) => void>();
  private turns = 0;
  private timer: NodeJS.Timeout | undefined;

  /** @param silentTurns number of turns without a response after which a server is silent */
  constructor(private readonly silentTurns: number = usualTurns) {}

  /** Minimum time until a server counts as silent. */
  get silentMs(): number {
    return this.silentTurns * turnMs;
  }

  /** Rejects when the server is silent, even if a response arrives later. */
  guard<T>(answer: Promise<T>): Promise<T> {
    return new Promise<T>((resolve, reject) => {
      this.waiting.add(reject);
      this.timer ??= this.start();
      const answered = (): void => {
        this.heard();
        this.waiting.delete(reject);
        if (this.waiting.size === 0) this.stop();
      };
      answer.then(
        (value) => {
          answered();
          resolve(value);
        },
        (error: unknown) => {
          answered();
          reject(error instanceof Error ? error : new Error(String(error)));
        },
      );
    });
  }

  /** Call this when any part of a response arrives. */
  heard(): void {
    this.turns = 0;
  }

  stop(): void {
    clearInterval(this.timer);
    this.timer = undefined;
    this.turns = 0;
  }

  private start(): NodeJS.Timeout {
    return setInterval(() => {
      this.turns += 1;
      if (this.turns <= this.silentTurns) return;
      const given = [...this.waiting];
      this.waiting.clear();
      this.stop();
      for (const reject of given) reject(new Silence());
    }, turnMs).unref();
  }
}

export class Silence extends Error {
  constructor() {
    super('no answer');
  }
}
