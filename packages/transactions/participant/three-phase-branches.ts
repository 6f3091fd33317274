import {
  abortedAloneCode,
  decide,
  type ParticipantAnswer,
  type ParticipantEvent,
  type ParticipantState,
} from '#protocols/commit/three-phase-commit/participant.js';
import type { Session } from '#database/postgres/sql.js';
import type { BranchDatabase } from './branch-database.js';
import { contradicted, done, doneBefore, invalid, type Answer } from './branch-message.js';
import type { BranchHandler, BranchKey, BranchWork } from './branch-handler.js';
import type { PreparedTransactions } from './prepared-transactions.js';
import { ThreePhaseMarkers, type Marker } from './three-phase-markers.js';

export type DecidedAlone = 'committed' | 'aborted';

/**
 * Branches of 3PC. The rules are in packages/protocols/commit/three-phase-commit/participant.ts. This class
 * stores the states: waiting is a prepared transaction, pre-committed a row of the markers, committed and
 * aborted the fence.
 */
export class ThreePhaseBranches {
  private readonly markers = new Map<string, ThreePhaseMarkers>();

  constructor(
    private readonly database: BranchDatabase,
    private readonly prepared: PreparedTransactions,
  ) {}

  async canCommit(branch: BranchWork, attempt: number, handler: BranchHandler): Promise<Answer> {
    const name = threePhaseName(branch);
    const wasPrepared = (): Promise<boolean> => this.prepared.exists(name);
    // The prepared transaction holds the lock on its own fence row. A second run would wait for it.
    if (attempt > 1 && (await wasPrepared())) return doneBefore;
    const markers = this.markersOf(handler);
    // While a branch is aborted alone, only the marker shows it until the fence is written.
    const objection = async (session: Session): Promise<string | undefined> =>
      (await markers.isAborted(session, branch)) ? abortedAloneCode : undefined;
    return this.prepared.prepare({ name, handler, branch, wasPrepared, objection });
  }

  async preCommit(key: BranchKey, handler: BranchHandler): Promise<Answer> {
    const name = threePhaseName(key);
    if (await this.markersOf(handler).mark(this.database, key, name, 'pre-committed'))
      return done('pre-committed', true);
    const state = await this.stateOf(key, handler);
    return state.at === 'waiting' ? askAgain() : answerOf(state, { type: 'pre-commit' });
  }

  async doCommit(key: BranchKey, handler: BranchHandler): Promise<Answer> {
    const name = threePhaseName(key);
    const state = await this.stateOf(key, handler);
    if (state.at !== 'waiting' && state.at !== 'pre-committed') return answerOf(state, { type: 'do-commit' });
    // The pre-commit message was lost. From here on, the branch must not be aborted alone.
    if (
      state.at === 'waiting' &&
      !(await this.markersOf(handler).mark(this.database, key, name, 'pre-committed'))
    )
      return askAgain();
    if (await this.prepared.commit(name)) return done('committed', true);
    return answerOf(await this.stateOf(key, handler), { type: 'do-commit' });
  }

  async abort(key: BranchKey, handler: BranchHandler, code: string): Promise<Answer> {
    const { marker, prepared } = await this.readMarker(key, handler);
    if (prepared && (marker === 'pre-committed' || marker === 'committed')) return invalid('contradiction');
    if (prepared) await this.prepared.rollback(threePhaseName(key));
    const { fence, fresh } = await handler.forbid(this.database, { ...key, code });
    if (fence?.state === 'cancelled' || fence?.state === 'refused') return done('aborted', fresh || prepared);
    if (fence?.state === 'applied' && marker === 'committed')
      return answerOf({ at: 'committed', alone: true }, { type: 'abort', code });
    return contradicted(fence);
  }

  /** Rolls back the vote of a branch that is being aborted, unless the branch is pre-committed. */
  async rollBackVote(key: BranchKey, handler: BranchHandler): Promise<void> {
    const { marker, prepared } = await this.readMarker(key, handler);
    if (prepared && marker === undefined) await this.prepared.rollback(threePhaseName(key));
  }

  /** Repair: does the work of a branch that was aborted alone, if still possible. */
  async redo(branch: BranchWork, handler: BranchHandler): Promise<Answer> {
    const state = await this.stateOf(branch, handler);
    if (state.at === 'committed') return doneBefore;
    if (state.at !== 'aborted') return invalid('unknown-transaction');
    if (!state.alone) return invalid('contradiction');
    const redone = await handler.redo(this.database, branch);
    if (redone.result === 'applied') return done('redone', redone.fresh);
    // Another instance may have done the work in the meantime, and used up what the work needs.
    if ((await handler.find(this.database, branch))?.state === 'applied') return doneBefore;
    return { type: 'refused', code: redone.code };
  }

  /**
   * Decides the branch after a long silence of the coordinator. Undefined if there was nothing to decide, or
   * another instance has decided.
   */
  async decideAlone(key: BranchKey, handler: BranchHandler): Promise<DecidedAlone | undefined> {
    const { marker, prepared } = await this.readMarker(key, handler);
    if (!prepared) return undefined;
    const name = threePhaseName(key);
    const { answer } = decide(stateOfPrepared(marker), { type: 'silence' });
    if (answer.result === 'decided-alone' && answer.outcome === 'committed') {
      // The marker is written first, so that the decision survives a crash. This completes an interrupted
      // commit.
      if (marker === 'pre-committed' && !(await this.markersOf(handler).markCommitted(this.database, key)))
        return undefined;
      return (await this.prepared.commit(name)) ? 'committed' : undefined;
    }
    if (marker === undefined && !(await this.markersOf(handler).mark(this.database, key, name, 'aborted')))
      return undefined;
    return (await this.abortAlone(key, handler)) ? 'aborted' : undefined;
  }

  /** Carries out the marker `aborted`. False if the branch was no longer prepared. */
  private async abortAlone(key: BranchKey, handler: BranchHandler): Promise<boolean> {
    const ended = await this.prepared.rollback(threePhaseName(key));
    await handler.forbid(this.database, { ...key, code: abortedAloneCode });
    return ended;
  }

  private async stateOf(key: BranchKey, handler: BranchHandler): Promise<ParticipantState> {
    const { marker, prepared } = await this.readMarker(key, handler);
    // The instance that decided may have failed halfway. After the response no message would complete its abort.
    if (marker === 'aborted') await this.abortAlone(key, handler);
    else if (prepared) return stateOfPrepared(marker);
    const fence = await handler.find(this.database, key);
    switch (fence?.state) {
      case 'applied':
      case 'confirmed':
        return { at: 'committed', alone: marker === 'committed' };
      case 'refused':
        return { at: 'aborted', alone: false, code: fence.code };
      case 'cancelled':
        return marker === 'aborted' ? abortedAlone : { at: 'aborted', alone: false, code: 'cancelled' };
      case 'tried':
      case undefined:
        return { at: 'unknown' };
    }
  }

  private readMarker(
    key: BranchKey,
    handler: BranchHandler,
  ): Promise<{ marker: Marker | undefined; prepared: boolean }> {
    return this.markersOf(handler).readMarker(this.database, key, threePhaseName(key));
  }

  private markersOf({ schema }: BranchHandler): ThreePhaseMarkers {
    return this.markers.getOrInsertComputed(schema, () => new ThreePhaseMarkers(schema));
  }
}

const abortedAlone = { at: 'aborted', alone: true, code: abortedAloneCode } as const;

function stateOfPrepared(marker: Marker | undefined): ParticipantState {
  if (marker === undefined) return { at: 'waiting' };
  return marker === 'aborted' ? abortedAlone : { at: 'pre-committed' };
}

function answerOf(state: ParticipantState, event: ParticipantEvent): Answer {
  const { answer }: { answer: ParticipantAnswer } = decide(state, event);
  if (answer.result === 'done') return doneBefore;
  if (answer.result === 'refused') return { type: 'refused', code: answer.code };
  return invalid(state.at === 'unknown' ? 'unknown-transaction' : 'contradiction');
}

/** Another instance has decided, or is about to. */
function askAgain(): never {
  throw new Error('The branch is being worked on');
}

/** Names of 2PC have no third part. So the scanner can distinguish branches that may decide alone. */
export function threePhaseName({ gid, branch }: BranchKey): string {
  return `${gid}/${branch}/3pc`;
}
