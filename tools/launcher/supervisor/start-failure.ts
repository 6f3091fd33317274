import { Failure } from '#client/failure.js';
import type { ProcessKind } from '../state/run-record.js';
import { logTail, readCauseOfEnd } from './process-log.js';

/** A process that is not ready when the start of the shop fails. */
export interface UnreadyProcess {
  readonly name: string;
  readonly kind: ProcessKind;
  /** Processes that start together have the same step. They may depend on those of earlier steps. */
  readonly step: number;
  /** Its first end, which is absent if it has been running since its start. */
  readonly end: { readonly atMs: number; readonly how: string } | undefined;
  /** Whether it responds although it is not ready, as a service does that waits for another. */
  readonly isWaiting: boolean;
  readonly logPath: string;
  /** Size of the log before this run. */
  readonly logOffset: number;
}

export class StartFailure extends Failure {
  constructor(
    readonly process: UnreadyProcess,
    what: string,
    consequence = '',
  ) {
    const { name, kind, end, logPath, logOffset } = process;
    const fatal = readCauseOfEnd(
      logPath,
      logOffset,
      kind === 'service' && end?.how.startsWith('code') === true,
    );
    const tail = logTail(logPath, logOffset);
    const lines = [
      `${name} ${what}${fatal === undefined ? '.' : `: ${fatal}`}`,
      consequence,
      tail === '' ? `It has written nothing to ${logPath}.` : `The end of ${logPath}:\n${tail}`,
    ];
    super(lines.filter((line) => line !== '').join('\n'));
  }
}

/**
 * The failure of the process that the others waited for. One that is merely waiting comes last. Among the rest, the
 * earliest step counts, and within a step the earliest end.
 */
export function firstCause(noticed: Failure, unready: readonly UnreadyProcess[]): Failure {
  const reported = noticed instanceof StartFailure ? noticed.process : undefined;
  const endMs = ({ end }: UnreadyProcess): number => end?.atMs ?? Number.MAX_VALUE;
  const isVictim = ({ isWaiting, end }: UnreadyProcess): number => Number(isWaiting && end === undefined);
  const [first] = [...unready].sort(
    (left, right) => isVictim(left) - isVictim(right) || left.step - right.step || endMs(left) - endMs(right),
  );
  if (first === undefined || first.name === reported?.name) return noticed;
  const silence = first.isWaiting ? 'is not ready' : 'does not respond';
  const what = first.end === undefined ? silence : `ended with ${first.end.how}`;
  return new StartFailure(first, what, `After that: ${noticed.message.split('\n')[0]}`);
}
