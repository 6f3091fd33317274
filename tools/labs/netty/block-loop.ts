import { setTimeout as delay } from 'node:timers/promises';
import type { EchoConnection } from '../shared/echo/echo-connection.js';
import type { EventLoop } from './loop-models.js';
import { messageWithWork } from './message-work.js';

/** Replies to short messages on the connections of one event loop, while one long message occupies a thread. */
export interface ObservedLoop {
  readonly thread: number;
  readonly connections: number;
  /** The long message came on one of its connections. */
  readonly hasLongMessage: boolean;
  readonly p99Ms: number;
  /** Number of replies in each interval of the timeline. */
  readonly replies: readonly number[];
}

/** Intervals, and the time at which the long message is sent. */
export const timeline = { intervalMs: 10, blockedAtMs: 100 } as const;
const afterMs = 150;
const observedOfEachLoop = 8;

/** Sends one message with much work, and measures how long the connections of each loop wait meanwhile. */
export async function blockLoop(
  connections: readonly EchoConnection[],
  loops: readonly EventLoop[],
  blockMs: number,
): Promise<ObservedLoop[]> {
  const startedAtMs = performance.now();
  const { intervalMs, blockedAtMs } = timeline;
  const durationMs = blockedAtMs + blockMs + afterMs;
  const elapsed = (): number => performance.now() - startedAtMs;
  const observe = async (connection: EchoConnection, replies: number[], waitsMs: number[]): Promise<void> => {
    while (elapsed() < durationMs) {
      const sentAtMs = elapsed();
      await connection.echo(messageWithWork(0));
      const atMs = elapsed();
      waitsMs.push(atMs - sentAtMs);
      const interval = Math.floor(atMs / intervalMs);
      if (interval < replies.length) replies[interval] = (replies[interval] ?? 0) + 1;
      await delay(intervalMs);
    }
  };
  return Promise.all(
    loops.map(async ({ thread, ports }, index) => {
      const own = connections.filter(({ localPort }) => localPort !== undefined && ports.includes(localPort));
      const [first, ...others] = own.slice(0, observedOfEachLoop + 1);
      const replies = Array.from({ length: Math.ceil(durationMs / intervalMs) }, () => 0);
      const waitsMs: number[] = [];
      const hasLongMessage = index === 0;
      await Promise.all([
        hasLongMessage && delay(blockedAtMs).then(() => first?.echo(messageWithWork(blockMs * 1_000))),
        ...others.map((connection) => observe(connection, replies, waitsMs)),
      ]);
      waitsMs.sort((one, other) => one - other);
      const p99Ms = waitsMs[Math.floor(0.99 * waitsMs.length)] ?? 0;
      return { thread, connections: ports.length, hasLongMessage, p99Ms, replies };
    }),
  );
}
