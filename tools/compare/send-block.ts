/** Sends one block of requests, waits for all its responses, and counts them. */
import type { LoadPlan } from '#load/load-plan.js';
import { LoadRun } from '#load/load-run.js';
import type { ClientCounts } from '#load/recorder.js';
import { overloadStatuses } from '#load/requests/request-kinds.js';
import { lateMs } from '#load/schedule-verdict.js';
import type { TimedRequest } from '#load/wire/timed-request.js';
import { sum, toBlock, type Block } from './rule/figures.js';

/** What some requests have met. */
export class Tally {
  count = 0;
  /** Of the correct responses and the timeouts. */
  readonly latenciesMs: number[] = [];
  /** By their description, such as `status 500`. */
  readonly errors = new Map<string, number>();

  static of(tallies: readonly (Tally | undefined)[]): Tally {
    const all = new Tally();
    for (const tally of tallies) {
      all.count += tally?.count ?? 0;
      for (const latencyMs of tally?.latenciesMs ?? []) all.latenciesMs.push(latencyMs);
      for (const [error, count] of tally?.errors ?? [])
        all.errors.set(error, (all.errors.get(error) ?? 0) + count);
    }
    return all;
  }

  get errorCount(): number {
    return sum([...this.errors.values()]);
  }

  /** The errors that load can cause, as opposed to a status such as 404. */
  get overloadCount(): number {
    const isOverload = (error: string): boolean =>
      !error.startsWith('status ') || overloadStatuses.includes(Number(error.slice('status '.length)));
    return sum([...this.errors].map(([error, count]) => (isOverload(error) ? count : 0)));
  }

  get meanMs(): number {
    return sum(this.latenciesMs) / Math.max(1, this.latenciesMs.length);
  }

  get commonestError(): string | undefined {
    return [...this.errors].sort((one, other) => other[1] - one[1])[0]?.[0];
  }

  add(latencyMs: number | undefined, error: string | undefined): void {
    this.count += 1;
    if (latencyMs !== undefined) this.latenciesMs.push(latencyMs);
    if (error !== undefined) this.errors.set(error, (this.errors.get(error) ?? 0) + 1);
  }

  toBlock(): Block {
    return toBlock(this.latenciesMs, this.count, this.errorCount);
  }
}

export interface MeasuredBlock extends Block {
  readonly seconds: number;
  /** Its latencies are in the order of the responses. */
  readonly total: Tally;
  /** By the value of the plan's `groupHeader`. An attempt that nginx has repeated elsewhere is the error `retried`. */
  readonly servers: ReadonlyMap<string, Tally>;
  /** By the name of the kind. */
  readonly paths: ReadonlyMap<string, Tally>;
  /** The time of each correct response, since the beginning of the measurement. The responses of the warm-up are included. */
  readonly successesMs: readonly number[];
  /** The requests that this process has sent late, because it had no CPU time. */
  readonly late: number;
  /** Responses per second, without the first and the last responses, which a slow path would stretch. */
  readonly throughput: number;
  readonly clients: ClientCounts;
}

export const retriedError = 'retried';
/** Time for preparing the load. */
const startMs = 5;

/** The load runs in this process, because a new process for each block would take longer than a short block. */
export async function sendBlock(plan: LoadPlan): Promise<MeasuredBlock> {
  const beginsAtMs = performance.now() + startMs + plan.warmUpMs;
  const total = new Tally();
  const [servers, paths] = [new Map<string, Tally>(), new Map<string, Tally>()];
  const endsMs: number[] = [];
  const successesMs: number[] = [];
  let late = 0;
  const count = (request: TimedRequest, doneMs: number, error: string | undefined, tried: string[]): void => {
    if (error === undefined) successesMs.push(doneMs);
    if (request.dueMs < 0) return;
    if (request.takenUpMs - request.dueMs > lateMs) late += 1;
    // A pause of this process is not the candidate's fault. Any wait for a connection still counts.
    const latencyMs = error === undefined || error === 'timeout' ? doneMs - request.takenUpMs : undefined;
    const last = tried.pop();
    for (const address of tried) tallyAt(servers, address).add(undefined, retriedError);
    if (last !== undefined) tallyAt(servers, last).add(latencyMs, error);
    tallyAt(paths, plan.kinds[request.kind]?.name ?? '').add(latencyMs, error);
    total.add(latencyMs, error);
    endsMs.push(doneMs);
  };
  const run = new LoadRun(
    { ...plan, worker: 0, keyPrefix: 'compare', beginsAtEpochMs: performance.timeOrigin + beginsAtMs },
    {
      answered: (request, { status, servedBy }, outcome, doneMs) =>
        count(
          request,
          doneMs,
          outcome === 'success' ? undefined : `status ${status}`,
          servedBy === '' ? [] : servedBy.split(/, | : /),
        ),
      lost: (request, loss, _outcome, doneMs) => count(request, doneMs, loss, []),
    },
  );
  await run.finish();
  return {
    ...total.toBlock(),
    seconds: plan.durationMs / 1_000,
    total,
    servers,
    paths,
    successesMs,
    late,
    throughput: throughputOf(endsMs),
    clients: run.recorder.clients,
  };
}

function throughputOf(endsMs: readonly number[]): number {
  const middle = endsMs.slice(Math.floor(0.1 * endsMs.length), Math.ceil(0.8 * endsMs.length));
  return (1_000 * (middle.length - 1)) / Math.max(1, (middle.at(-1) ?? 0) - (middle[0] ?? 0));
}

function tallyAt<Key>(tallies: Map<Key, Tally>, key: Key): Tally {
  const tally = tallies.get(key) ?? new Tally();
  tallies.set(key, tally);
  return tally;
}
