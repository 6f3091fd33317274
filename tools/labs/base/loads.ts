import { setTimeout as delay } from 'node:timers/promises';

import { reportWhile } from '#hosts/observe/report-while.js';
import { Tally, type EndingCounts, type Summary } from './tally.js';
import type { Visitors } from './visitors.js';

const msPerSecond = 1_000;
/** Timers are late on a busy machine: each turn sends all requests that are due. */
const turnMs = 5;

export interface LoadPlan {
  readonly seconds: number;
  /** Gets the requests of each interval. */
  readonly report?: (counts: EndingCounts) => void;
}

/** Orders alone, of visitors who each wait for their response. @returns orders per second that were confirmed in time */
export async function closedLoop(visitors: Visitors, atOnce: number, seconds: number): Promise<number> {
  const startedAtMs = performance.now();
  const elapsedSeconds = (): number => (performance.now() - startedAtMs) / msPerSecond;
  let confirmed = 0;
  const order = async (): Promise<void> => {
    while (elapsedSeconds() < seconds && !visitors.isClosed)
      if ((await visitors.visit('order')).ending === 'good') confirmed += 1;
  };
  await Promise.all(Array.from({ length: atOnce }, order));
  return confirmed / elapsedSeconds();
}

/** A constant rate of requests, whatever the responses are. */
export async function openLoop(
  visitors: Visitors,
  perSecond: number,
  { seconds, report }: LoadPlan,
): Promise<Summary> {
  const tally = new Tally();
  const startedAtMs = performance.now();
  const total = Math.round(perSecond * seconds);
  const sendAll = async (): Promise<number> => {
    const inFlight: Promise<void>[] = [];
    for (let sent = 0; sent < total && !visitors.isClosed;) {
      const due = Math.min(total, Math.floor(((performance.now() - startedAtMs) / msPerSecond) * perSecond));
      for (; sent < due; sent += 1)
        inFlight.push(
          visitors.visit().then(({ kind, ending, latencyMs }) => tally.add(kind, ending, latencyMs)),
        );
      if (sent < total) await delay(turnMs);
    }
    const sentForSeconds = (performance.now() - startedAtMs) / msPerSecond;
    await Promise.all(inFlight);
    return sentForSeconds;
  };
  return tally.summarize(await reportWhile(() => report?.(tally.countRecent()), sendAll));
}
