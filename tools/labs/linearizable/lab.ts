import { z } from 'zod';
import { Failure } from '#client/failure.js';
import { repositoryRoot } from '#launcher/repository.js';
import { checkLinearizability, type RegisterValue } from '#protocols/consistency/linearizability.js';
import type { Lab, Step, Verdict } from '../shared/lab.js';
import { readHistory, type HistoryNote, type RecordedOperation } from './read-history.js';

/** An operation whose result no order of all operations explains. */
export interface Contradiction {
  readonly key: string;
  readonly process: string;
  readonly f: RecordedOperation['f'];
  readonly value: RegisterValue;
  readonly expected?: RegisterValue;
  readonly outcome: RecordedOperation['outcome'];
  /** Lines of its invocation and its end. */
  readonly lines: readonly [number, number];
  /** Values that the register could have had at its end. */
  readonly possible: readonly RegisterValue[];
}

export type LinearizableResult = {
  readonly history: string;
  readonly notes: readonly HistoryNote[];
  readonly keys: number;
  readonly operations: number;
  /** Of the search. */
  readonly steps: number;
} & (
  | { readonly verdict: 'linearizable' }
  | { readonly verdict: 'not-linearizable'; readonly contradiction: Contradiction }
  | { readonly verdict: 'unknown'; readonly reason: string }
);

type NoDetails = Record<never, never>;

export type LinearizableEvent =
  | Step<'read-history', { readonly history: string }>
  | Step<'search', { readonly operations: number }>
  | Verdict<'linearizable', NoDetails>
  | Verdict<'not-linearizable', Contradiction>
  | Verdict<'unknown', { readonly reason: string }>;

/** This name selects the shipped history, in which a read returns an older value than the read before it. */
const example = 'example';
const exampleFile = `${repositoryRoot}/examples/histories/stale-read.jsonl`;

const params = z.strictObject({ history: z.string().min(1).default(example) });

/** Judges a recorded history. It needs no shop. */
export const linearizableLab: Lab<typeof params, LinearizableEvent, LinearizableResult> = {
  id: 'linearizable',
  params,
  needs: [],

  async run(_host, { history }, emit) {
    emit({ kind: 'step', code: 'read-history', history });
    let keys: Map<string, RecordedOperation[]>;
    const notes: HistoryNote[] = [];
    try {
      keys = await readHistory(history === example ? exampleFile : history, (note) => notes.push(note));
    } catch (error) {
      // Without a history there is no verdict. The exit code for "not linearizable" would be wrong.
      if (!(error instanceof Failure)) throw error;
      return { history, notes, keys: 0, operations: 0, steps: 0, verdict: 'unknown', reason: error.message };
    }
    const operations = [...keys.values()].reduce((sum, { length }) => sum + length, 0);
    emit({ kind: 'step', code: 'search', operations });
    return { history, notes, keys: keys.size, operations, ...judgeKeys(keys) };
  },

  judge(result) {
    const { verdict: code } = result;
    if (code === 'linearizable') return [{ kind: 'verdict', code, ok: true }];
    if (code === 'unknown') return [{ kind: 'verdict', code, ok: false, reason: result.reason }];
    return [{ kind: 'verdict', code, ok: false, ...result.contradiction }];
  },
};

type KeysVerdict = { readonly steps: number } & (
  | { readonly verdict: 'linearizable' }
  | { readonly verdict: 'not-linearizable'; readonly contradiction: Contradiction }
  | { readonly verdict: 'unknown'; readonly reason: string }
);

/** Keys are independent: a history is linearizable if that of each key is (Herlihy and Wing 1990, theorem 1). */
function judgeKeys(keys: ReadonlyMap<string, readonly RecordedOperation[]>): KeysVerdict {
  let steps = 0;
  let reason: string | undefined;
  if (keys.size === 0) return { steps, verdict: 'unknown', reason: 'The history has no operations.' };
  for (const [key, operations] of keys) {
    const result = checkLinearizability(operations);
    steps += result.steps;
    if (result.verdict === 'unknown')
      reason ??= `The search reached its limit of ${result.limit === 'maxSteps' ? 'steps' : 'states'}${key === '' ? '' : ` for the key ${key}`}.`;
    if (result.verdict === 'not-linearizable') {
      const { f, value, outcome, invokedAt, endedAt, process, lines, ...rest } =
        result.operation as RecordedOperation;
      const operation = { key, process, f, value, outcome, lines: lines ?? ([invokedAt, endedAt] as const) };
      const expected = 'expected' in rest ? { expected: rest.expected } : {};
      return {
        steps,
        verdict: 'not-linearizable',
        contradiction: { ...operation, ...expected, possible: result.possible },
      };
    }
  }
  return reason === undefined ? { steps, verdict: 'linearizable' } : { steps, verdict: 'unknown', reason };
}
