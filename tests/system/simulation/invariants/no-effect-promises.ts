import { Problem } from '#contract/errors/problem.js';
import { promisesNoEffect } from '#contract/errors/outcome.js';
import { indexOfGid } from '../shop/orders-to-place.js';
import { Violation } from './violation.js';

interface Execution<Intent, Result> {
  resume(intent: Intent, deadlineAtMs: number): Promise<Result>;
}

/** The transactions that one request has touched. */
export class WatchedRequest {
  /** The ids under which it has tried to store an intent. */
  readonly own: string[] = [];
  /** The transactions of earlier requests that it has resumed. */
  readonly resumed: string[] = [];

  ids(newId: () => string): () => string {
    return () => {
      const id = newId();
      this.own.push(id);
      return id;
    };
  }

  watch<Intent extends { readonly id: string }, Result, Watched>(
    execution: Watched & Execution<Intent, Result>,
  ): Watched {
    const resume = (intent: Intent, deadlineAtMs: number): Promise<Result> => {
      this.resumed.push(intent.id);
      return execution.resume(intent, deadlineAtMs);
    };
    return Object.assign(Object.create(execution) as object, { resume }) as Watched;
  }
}

/** The answers that have promised no effect. They are checked at the end, when no late message can break them any more. */
export class NoEffectPromises {
  private readonly unwritten: WatchedRequest[] = [];
  private readonly refused: WatchedRequest[] = [];

  /** Notes the answer to a request, and passes it on. */
  note<Result extends { readonly result: string }>(
    request: WatchedRequest,
    answer: Promise<Result>,
  ): Promise<Result> {
    answer.then(
      ({ result }) => result === 'overloaded' && this.refused.push(request),
      (error: unknown) =>
        error instanceof Problem && promisesNoEffect(error.code) && this.unwritten.push(request),
    );
    return answer;
  }

  /** A full coordinator leaves a REJECTED record, but no work. An error of the database leaves not even a record. */
  check(isStored: (gid: string) => boolean, hasWork: (gid: string) => boolean): void {
    const [written] = this.unwritten.flatMap(({ own, resumed }) => [...own.filter(isStored), ...resumed]);
    if (written !== undefined) throw broken(`${indexOfGid(written)} was answered "nothing was written"`);
    const done = this.refused.flatMap(({ own, resumed }) => [...own, ...resumed]).find(hasWork);
    if (done !== undefined) throw broken(`${indexOfGid(done)} was answered "nothing was done"`);
  }
}

function broken(what: string): Violation {
  return new Violation('a promise of no effect is true', what);
}
