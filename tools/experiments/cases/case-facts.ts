import type { StepMark } from '#contract/console/experiment.js';
import type { ProtocolEvent } from '#protocols/trace/protocol-event.js';
import type { Text } from '../phrases.js';
import type { Scene } from '../trial/scene.js';
import { tell } from './case-phrases.js';
import type { Attempt } from './purchase.js';
import { selectTouching, type Passage } from './touching-steps.js';

/** A replica has become the primary. */
export interface Promotion {
  readonly atMs: number;
  readonly primary: string;
  /** Empty if all databases share one cluster. */
  readonly cluster: string;
  readonly synchronous: string;
  /** True if it may have lost acknowledged commits. */
  readonly isLossy: boolean;
}

/** What is known about the way of one request. Times count from the start of the measurement. */
export interface CaseFacts {
  readonly passage: Passage;
  /** The steps that have touched the request. */
  readonly marks: readonly StepMark[];
  /** Returns the name of an instance, with the version that it ran at the time of the request if that is known. */
  readonly withVersion: (instance: string) => Text;
}

/** Returns the promotions since the start of the measurement, the earliest first. */
export async function readPromotions({ shop: { host }, seen }: Scene): Promise<Promotion[]> {
  const beginsAtEpochMs = seen.load.origins?.[0]?.beginsAtEpochMs ?? Infinity;
  const clusters = (await host.control.database.pollAll()) ?? [];
  return clusters
    .flatMap(({ name: cluster, history, synchronous, lossyFailovers = [] }) =>
      history.map(({ epoch, primary, beganAt }) => ({
        atMs: Date.parse(beganAt) - beginsAtEpochMs,
        primary,
        cluster,
        synchronous,
        isLossy: synchronous === 'none' || lossyFailovers.some((lossy) => lossy.epoch === epoch),
      })),
    )
    .filter(({ atMs }) => atMs >= 0)
    .sort((one, other) => one.atMs - other.atMs);
}

/** Returns the time from the first attempt or event to the last. Without both, no time can be ruled out. */
export function spanOf(
  { seen }: Scene,
  attempts: readonly Attempt[],
  events: readonly ProtocolEvent[],
): Pick<Passage, 'fromMs' | 'toMs'> {
  const eventsMs = events.map(({ atUs }) => atUs / 1_000);
  const [firstMs, lastMs] = [Math.min(...eventsMs), Math.max(...eventsMs)];
  const [first, last] = [attempts[0], attempts.at(-1)];
  // The shop may have another clock, so the events add only their duration.
  if (first !== undefined && last !== undefined)
    return { fromMs: first.sentAtMs, toMs: Math.max(last.endedAtMs, first.sentAtMs + lastMs - firstMs) };
  const beginsAtEpochMs = seen.load.origins?.[0]?.beginsAtEpochMs;
  return events.length === 0 || beginsAtEpochMs === undefined
    ? { fromMs: 0, toMs: Infinity }
    : { fromMs: firstMs - beginsAtEpochMs, toMs: lastMs - beginsAtEpochMs };
}

export const serversOf = (attempts: readonly Attempt[]): string[] =>
  attempts.flatMap(({ servedBy }) => (servedBy && servedBy !== 'front-door' ? servedBy : []));

export async function gatherFacts(
  { shop, seen: { marks = [] } }: Scene,
  passage: Passage,
): Promise<CaseFacts> {
  const processes = await shop.host.control.processes.list().catch(() => []);
  const withVersion = (instance: string): Text => {
    const changes = marks.filter(
      ({ verb, targets }) => verb === 'command' || (verb === 'release' && targets.includes(instance)),
    );
    const released = changes.findLast(({ fromMs }) => fromMs <= passage.toMs)?.versions?.[instance];
    // The present version says nothing about a request before a release.
    const isUnchanged = changes.every(
      ({ verb, toMs }) => toMs <= passage.fromMs || (verb === 'command' && instance.includes('-canary')),
    );
    const version =
      released ?? (isUnchanged ? processes.find(({ name }) => name === instance)?.pulse?.version : undefined);
    return version === undefined ? instance : tell.withVersion(instance, version);
  };
  const instances = processes.map(({ name }) => name);
  return { passage, marks: selectTouching(marks, passage, instances), withVersion };
}
