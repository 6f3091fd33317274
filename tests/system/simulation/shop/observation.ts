import { describeEvent } from '#protocols/trace/diagram/describe-event.js';
import type { ProtocolEvent } from '#protocols/trace/protocol-event.js';
import type { Count, Durations, Level, Log } from '#transactions/runtime/observers.js';
import { HybridClock } from '#service-kit/trace/hybrid-clock.js';
import { Trace } from '#service-kit/trace/trace.js';
import type { ProcessLife } from '../kernel/process-life.js';
import { indexOfGid } from './orders-to-place.js';

const nothing = (): void => undefined;

/** A schedule needs no metrics. */
export const noMetric: Durations & Count & Level = { observe: nothing, inc: nothing, set: nothing };

/** Writes warnings into the history. An error that stops a transaction ends the schedule. */
export function newLog({ world, process }: ProcessLife): Log {
  const write = (details: object, message: string): void => {
    if (!world.isTold) return;
    const error = 'err' in details && details.err instanceof Error ? `: ${details.err.message}` : '';
    world.logLine(`${process.name}: ${message}${error}`);
  };
  const fatal = (details: object, message: string): void => {
    write(details, message);
    world.fail('err' in details && details.err instanceof Error ? details.err : new Error(message));
  };
  return { debug: nothing, info: nothing, warn: write, error: write, fatal };
}

/** The trace of a process, whose events also are the history of the schedule. */
export function newTrace(life: ProcessLife, observe: (event: ProtocolEvent) => void = nothing): Trace {
  const { world, process } = life;
  const clock = new HybridClock(() => world.nowMs);
  if (!world.isTold) return new Trace(process.name, observe, clock);
  const write = (event: ProtocolEvent): void => {
    observe(event);
    const { gid, what } = event;
    if (what.kind === 'sent') return;
    const from = what.kind === 'received' ? ` from ${what.from}` : '';
    const branch = 'branch' in what && what.branch !== undefined ? `, branch ${what.branch}` : '';
    world.logLine(`${process.name}: order ${indexOfGid(gid)}${branch}: ${describeEvent(what).text}${from}`);
  };
  return new Trace(process.name, write, clock);
}
