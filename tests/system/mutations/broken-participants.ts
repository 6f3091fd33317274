import type { Session } from '#database/postgres/sql.js';
import type { ApplyResult } from '#transactions/participant/branch-handler.js';
import { done } from '#transactions/participant/branch-message.js';
import { Fence } from '#transactions/participant/fence.js';
import { InDoubtScanner } from '#transactions/participant/in-doubt-scanner.js';
import { Participant } from '#transactions/participant/participant.js';
import { PreparedTransactions } from '#transactions/participant/prepared-transactions.js';
import { Terms } from '#transactions/participant/terms.js';
import { threePhaseName } from '#transactions/participant/three-phase-branches.js';
import { TwoPhaseBranches, twoPhaseName } from '#transactions/participant/two-phase-branches.js';
import { BatchQueue } from '#transactions/runtime/batch-queue.js';
import { confirmOrder } from '#services/order/adapters/confirm-order.js';
import { orderBranch } from '../simulation/shop/orders-to-place.js';
import { ParticipantConnection } from '../simulation/shop/participant-connection.js';
import { ParticipantDatabase } from '../simulation/shop/participant-database.js';
import type { FenceRow } from '../simulation/shop/participant-rows.js';
import { replace, type Plant } from './plant.js';

/** Known bugs in the shipping participant, and in the statements of its database. */

const tables = ParticipantDatabase.prototype;
type IsNew = (this: ParticipantDatabase, gid: number) => boolean;
type Decide = (this: ParticipantDatabase, gid: number) => boolean;

/** The fence lets a branch in this state do its work again. */
const againAfter = (...states: readonly FenceRow['state'][]): Plant =>
  replace<IsNew>(tables, 'isNew', (original) => {
    return function (gid) {
      const state = this.fences.get(gid)?.state;
      return (state !== undefined && states.includes(state)) || original.call(this, gid);
    };
  });

/** A repeated message does the work again. */
export const withoutFence = againAfter('applied', 'tried');

/**
 * Does not record a cancel without an effect, so that the late message is executed (suspension). At the
 * order, the only consequence would be a PENDING state.
 */
export const forgetsEmptyCancel = replace<
  (this: ParticipantDatabase, gid: number, state: FenceRow['state'], code: string | null) => void
>(tables, 'setFence', (original) => {
  return function (gid, state, code) {
    const isForgotten =
      state === 'cancelled' && this.branch !== orderBranch && this.stateOf(gid) === 'untouched';
    if (!isForgotten) original.call(this, gid, state, code);
  };
});

/** An undo that is repeated gives back twice. */
export const cancelsTwice = replace<Decide>(tables, 'cancel', (original) => {
  return function (gid) {
    if (this.stateOf(gid) !== 'cancelled') return original.call(this, gid);
    this['move'](gid, 1, 0);
    this['setFence'](gid, 'cancelled', null);
    return true;
  };
});

/** Executes a rejected branch when its message is repeated. */
export const forgetsRefusal = replace<IsNew>(tables, 'isNew', (original) => {
  return function (gid) {
    const isPossible = this.stateOf(gid) === 'refused' && this.refusalOf(gid) === undefined;
    return isPossible || original.call(this, gid);
  };
});

/** A branch joins a transaction that has been rolled back. */
export const joinsAfterRollback = replace<IsNew>(tables, 'isNew', (original) => {
  return function (gid) {
    if (this.stateOf(gid) === 'cancelled') {
      this.fences.delete(gid);
      this['watch'].branchChanged(this.branch, gid, 'cancelled', 'untouched');
    }
    return original.call(this, gid);
  };
});

/** 3PC: overwrites the decision of another instance. */
export const lastMarkerCounts = replace<Decide>(tables, 'mark', (original) => {
  return function (gid, ...others) {
    this.markers.delete(gid);
    return original.call(this, gid, ...others);
  };
});

/** Votes yes before the work is done. */
export const votesBeforePreparing = replace<PreparedTransactions['prepare']>(
  PreparedTransactions.prototype,
  'prepare',
  (original) => {
    return function (this: PreparedTransactions, ballot) {
      original.call(this, ballot).catch(() => undefined);
      return Promise.resolve(done('prepared', true));
    };
  },
);

/** Ignores that PREPARE TRANSACTION returns ROLLBACK without an error after a failed statement. */
export const takesRollbackForPrepared = replace<ParticipantConnection['session']>(
  ParticipantConnection.prototype,
  'session',
  (original) => {
    return function (this: ParticipantConnection, work) {
      const blind = (session: Session): Session => ({
        run: (statement, values) => session.run(statement, values),
        command: async (text) => {
          const tag = await session.command(text);
          return text.startsWith('PREPARE') ? 'PREPARE' : tag;
        },
      });
      return original.call(this, (session) => work(blind(session))) as ReturnType<typeof work>;
    };
  },
);

/** Treats COMMIT PREPARED of an unknown name as an error, even if it was already committed. */
export const unknownIsFailure = replace<TwoPhaseBranches['commit']>(
  TwoPhaseBranches.prototype,
  'commit',
  () => {
    return async function (this: TwoPhaseBranches, key) {
      const wasPrepared = await this['parts'].prepared.commit(twoPhaseName(key));
      return wasPrepared ? done('committed', true) : { type: 'refused', code: 'unknown-transaction' };
    };
  },
);

/** Rolls back prepared transactions after a crash. */
export const abortsLivePrepares = replace<Participant['start']>(
  Participant.prototype,
  'start',
  (original) => {
    return async function (this: Participant, send) {
      const database = this['options'].database as ParticipantConnection;
      for (const { name } of new Set(database['database'].prepared.values()))
        await database.command('rollback-prepared', `ROLLBACK PREPARED '${name}'`);
      return original.call(this, send);
    };
  },
);

/** Accepts messages of every term. */
export const followsEveryTerm = replace<Terms['accepts']>(Terms.prototype, 'accepts', (original) => {
  return function (this: Terms, term) {
    Promise.resolve(original.call(this, term)).catch(() => undefined);
    return true;
  };
});

/** ROLLBACK PREPARED is all there is to an abort. */
export const rollsBackWithoutFence = replace<TwoPhaseBranches['abort']>(
  TwoPhaseBranches.prototype,
  'abort',
  (original) => {
    return async function (this: TwoPhaseBranches, key, code) {
      const wasPrepared = await this['parts'].prepared.rollback(twoPhaseName(key));
      return wasPrepared ? done('aborted', true) : original.call(this, key, code);
    };
  },
);

/** Commits an aborted branch and compensates it, as a prepared transaction that several orders share must. */
export const compensatesAbort = replace<TwoPhaseBranches['abort']>(
  TwoPhaseBranches.prototype,
  'abort',
  (original) => {
    return async function (this: TwoPhaseBranches, key, code) {
      const { prepared, handler, database } = this['parts'];
      for (const name of handler.isFinal ? [] : [twoPhaseName(key), threePhaseName(key)])
        if (await prepared.commit(name)) await handler.cancel(database, [{ ...key, code }]);
      return original.call(this, key, code);
    };
  },
);

/** A repair only cancels the order, which has no effect on a CONFIRMED one. */
export const confirmedOrderStays = replace<typeof confirmOrder.undo>(
  confirmOrder,
  'undo',
  () => (sql, key) => confirmOrder.forbid(sql, { ...key, code: 'cancelled' }),
);

type RunBatch = (...batch: unknown[]) => Promise<readonly ApplyResult[]>;

const changedResults = (change: (results: readonly ApplyResult[]) => readonly ApplyResult[]): Plant =>
  replace<RunBatch>(Fence.prototype, 'runFenced', (original) => {
    return async function (this: unknown, ...batch) {
      return change(await original.apply(this, batch));
    };
  });

/** If one branch of a batch is refused, wrongly refuses all other branches of that batch too. */
export const rejectsNeighbours = changedResults((results) => {
  const refused = results.find(({ result }) => result === 'refused');
  return refused === undefined ? results : results.map(() => refused);
});

/** Gives the results of a batch to the wrong branches. */
export const mixesResults = changedResults((results) => [...results].reverse());

/** Checks each branch against the full stock or balance, ignoring what the earlier branches of its batch take. */
export const forgetsNeighbours = replace<() => boolean>(tables, 'mustWait', () => () => false);

/** Refuses a branch at once if its batch's earlier branches may leave too little stock or money, instead of retrying it. */
export const rejectsInsteadOfWaiting = replace<
  (gids: readonly number[], state: string) => { place: number; state: string }[]
>(tables, 'work', (original) => {
  return function (this: ParticipantDatabase, gids, state) {
    const rows = original.call(this, gids, state);
    return rows.map((row) => {
      if (row.state !== 'waiting') return row;
      this['setFence'](gids[row.place - 1] ?? -1, 'refused', 'not-enough');
      return { ...row, state: 'refused', code: 'not-enough' };
    });
  };
});

/** Skips the check for duplicate messages, so a duplicate can join the same batch as the original message. */
export const repeatsWithinBatch = replace<(...registration: unknown[]) => void>(
  Participant.prototype,
  'register',
  (original) => {
    return function (this: unknown, ...registration) {
      const { running } = this as { running: Set<string> };
      running.has = () => false;
      original.apply(this, registration);
    };
  },
);

/** A scanner that has found no open branch never scans again, as if only its own requests could open a branch. */
export const restsForever = replace<() => void>(InDoubtScanner.prototype, 'start', (original) => {
  return function (this: { pauseMs: number }) {
    if (this.pauseMs <= 500) original.call(this);
  };
});

/** Reports the branches of a failed batch as done. */
export const failedBatchIsDone = replace<(item: object) => Promise<unknown>>(
  BatchQueue.prototype,
  'add',
  (original) => {
    return function (this: unknown, item) {
      const result = original.call(this, item);
      // Orders are inserted through a BatchQueue too. Hide only the failures of branches, not those of the inserts.
      return 'branch' in item
        ? result.catch(() => ({ result: { result: 'applied', fresh: true }, batchSize: 1 }))
        : result;
    };
  },
);
