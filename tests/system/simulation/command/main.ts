import { inOwnTurn } from '../kernel/promise-callbacks.js';
import { runSchedule, type ScheduleName } from '../schedule.js';
import {
  add,
  describeResult,
  emptyOf,
  linesOf,
  partOf,
  reportOfFailure,
  type Part,
  type Result,
} from './protocol-results.js';
import { runParts } from './run-parts.js';
import { parseOptions, type SimulateOptions } from './simulate-options.js';

/** Small enough for a progress line each second, and large enough for a low overhead. */
const schedulesOfPart = 500;
const progressEveryMs = process.stderr.isTTY ? 1_000 : 10_000;

/**
 * `npm run simulate`: after a violation, it exits with code 1, and prints the history and a command that
 * reproduces it. Ctrl-C ends it with the results so far.
 */
export async function main(args: readonly string[]): Promise<void> {
  const options = parseOptions(args);
  if (options.without.length > 0) return runReduced(options);
  const startedMs = performance.now();
  const totals = new Map(
    options.protocols.map((protocol) => [protocol, emptyOf(protocol, options.transfers)]),
  );
  let toldMs = startedMs;
  let isInterrupted = false;
  process.once('SIGINT', () => (isInterrupted = true));
  await runParts(partsOf(options), options.workers, (result) => {
    const total = totals.get(result.protocol);
    if (total !== undefined) add(total, result);
    if (performance.now() - toldMs > progressEveryMs) {
      toldMs = performance.now();
      tellProgress([...totals.values()], options.schedules, toldMs - startedMs);
    }
    return result.failure === undefined && !isInterrupted ? 'go-on' : 'stop';
  });
  const seconds = (performance.now() - startedMs) / 1_000;
  if (process.stderr.isTTY) process.stderr.write('\n');
  const results = [...totals.values()];
  const report = await inOwnTurn(() => results.map(reportOfFailure).find((text) => text !== undefined));
  print(results, seconds, options, report);
}

/** The protocols alternate, so that an interrupted run has covered all of them. */
function partsOf({ protocols, transfers, schedules, seed }: SimulateOptions): Part[] {
  const parts: Part[] = [];
  const each = Math.ceil(schedules / protocols.length);
  for (let first = 0; first < each; first += schedulesOfPart) {
    const count = Math.min(schedulesOfPart, each - first);
    for (const protocol of protocols) parts.push(partOf(protocol, seed + first, count, transfers));
  }
  return parts;
}

/** A reduced schedule is valid only for its seed. */
async function runReduced({ protocols, transfers, seed, without, json }: SimulateOptions): Promise<void> {
  for (const protocol of protocols) {
    if (protocol === 'raft') continue;
    const name: ScheduleName = { protocol, seed, without, ...(transfers && { transfers }) };
    const { violation, history } = await inOwnTurn(() => runSchedule(name, { isTold: true }));
    if (json) console.log(JSON.stringify({ ...name, violation: violation ?? null, history }));
    else console.log([...history, violation?.message ?? 'No invariant is broken.'].join('\n'));
    if (violation !== undefined) process.exitCode = 1;
  }
}

function tellProgress(results: readonly Result[], wanted: number, elapsedMs: number): void {
  const done = results.reduce((sum, { schedules }) => sum + schedules, 0);
  const perSecond = done / (elapsedMs / 1_000);
  const percent = Math.floor((100 * done) / wanted);
  const left = timeText((wanted - done) / perSecond);
  const line = `${percent} %  ${done} of ${wanted} schedules, ${Math.round(perSecond)} a second, ${left} left`;
  process.stderr.write(process.stderr.isTTY ? `\r${line}\u001B[K` : `${line}\n`);
}

function timeText(seconds: number): string {
  return seconds < 100 ? `${Math.ceil(seconds)} s` : `${Math.ceil(seconds / 60)} min`;
}

function print(
  results: readonly Result[],
  seconds: number,
  { json, verbose }: SimulateOptions,
  report: string | undefined,
): void {
  const schedules = results.reduce((sum, result) => sum + result.schedules, 0);
  const perSecond = Math.round(schedules / seconds);
  const violations = results.filter(({ failure }) => failure !== undefined).length;
  if (json) {
    const protocols = results.map(describeResult);
    const total = { schedules, seconds, schedulesPerSecond: perSecond, violations };
    console.log(JSON.stringify({ ...total, protocols, report: report ?? null }));
  } else {
    for (const line of results.flatMap((result) => linesOf(result, verbose))) console.log(line);
    console.log(
      `${schedules} schedules in ${seconds.toFixed(1)} s: ${perSecond} a second; ${violations} violations`,
    );
    if (report !== undefined) console.log(`\n${report}`);
  }
  if (violations > 0) process.exitCode = 1;
}
