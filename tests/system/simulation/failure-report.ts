import { execFileSync } from 'node:child_process';
import { runRaftSchedule } from './consensus/raft-schedule.js';
import { runSchedule, type ScheduleName } from './schedule.js';
import { shrink } from './shrink.js';

/**
 * Describes a schedule that violated an invariant: its reduced form, its history, and the command that
 * reproduces it. Call this inside of `inOwnTurn`.
 */
export function reportOf(failing: ScheduleName): string {
  const smallest = shrink(failing);
  const { violation, history } = runSchedule(smallest, { isTold: true });
  return [
    ...history,
    '',
    `Broken: ${violation?.message ?? 'nothing, this time'}`,
    `The schedule ${failing.seed} of ${failing.protocol} broke this at commit ${commit()}. Repeat it with:`,
    `  ${commandOf(failing)}`,
    ...(smallest.without.length === 0
      ? []
      : ['or, shrunk to what is told above:', `  ${commandOf(smallest)}`]),
  ].join('\n');
}

/** A cluster exchanges many messages. The latest events show the violation. */
const maxRaftEvents = 100;

/** The same for a schedule of Raft. */
export function raftReportOf(seed: number): string {
  const { violation, history } = runRaftSchedule({ seed, isTold: true });
  const omitted = Math.max(0, history.length - maxRaftEvents);
  return [
    ...(omitted > 0 ? [`${omitted} earlier events are not shown.`] : []),
    ...history.slice(omitted),
    '',
    `Broken: ${violation?.message ?? 'nothing, this time'}`,
    `The schedule ${seed} of raft broke this at commit ${commit()}. Repeat it with:`,
    `  npm run simulate -- --protocol raft --seed ${seed} --schedules 1`,
  ].join('\n');
}

function commandOf({ protocol, transfers, seed, without }: ScheduleName): string {
  const shrunk = without.length === 0 ? '' : ` --without ${without.join(',')}`;
  return `npm run simulate --${transfers === true ? ' --transfers' : ''} --protocol ${protocol} --seed ${seed} --schedules 1${shrunk}`;
}

function commit(): string {
  try {
    return execFileSync('git', ['rev-parse', '--short', 'HEAD'], { encoding: 'utf8' }).trim();
  } catch {
    // A copy without its history still has its seed.
    return 'unknown';
  }
}
