import { commitProtocols, type CommitProtocolName } from '#protocols/commit/catalogue.js';
import type { CommitProtocol } from '#protocols/commit/messages.js';
import type { Invariant } from '../simulation/invariants/violation.js';
import * as cores from './broken-cores.js';
import * as participants from './broken-participants.js';
import * as surroundings from './broken-surroundings.js';
import { all, replace, type Plant } from './plant.js';

/** A known bug in the shipping code, or in the simulated databases. */
export interface Mutation {
  readonly bug: string;
  readonly of: CommitProtocolName;
  readonly plant: Plant;
  /** Of a rare bug: a seed shortly before one that finds it. */
  readonly firstSeed?: number;
  /** True if only a shop with a cluster for each database has the bug. */
  readonly needsClusters?: true;
  /** The schedules must find the bug with one of these violations. */
  readonly breaks: readonly Invariant[];
}

const core = (of: CommitProtocolName, broken: CommitProtocol<unknown>): Plant =>
  replace<CommitProtocol<unknown>>(commitProtocols, of, () => broken);
const { saga, tcc, '2pc': twoPhase, '3pc': threePhase, none } = commitProtocols;

const record: Invariant = 'a message is sent after its record';
const conserved: Invariant = 'money and stock are conserved';
const stays: Invariant = 'what has ended stays ended';
const together: Invariant = 'all branches or none';
const votes: Invariant = 'a decision needs every vote';
const told: Invariant = 'an outcome stays';
const ends: Invariant = 'every order ends';
const settles: Invariant = 'nothing stays locked or reserved';
const order: Invariant = 'steps run and are undone in order';
const one: Invariant = 'one decision';

export const mutations: readonly Mutation[] = [
  {
    bug: 'a paid order is answered with "nothing was written"',
    of: 'saga',
    plant: surroundings.readsAfterOutcome,
    breaks: ['a promise of no effect is true'],
  },
  {
    bug: 'a failover loses a commit that was acknowledged',
    of: 'saga',
    plant: surroundings.asynchronousReplica,
    needsClusters: true,
    breaks: [order, together, told],
  },
  {
    bug: 'a vote is repeated from a commit that no replica has',
    of: '2pc',
    plant: surroundings.trustsUnconfirmed,
    needsClusters: true,
    breaks: [votes, together],
  },
  {
    bug: "the failover of a participant's cluster ends the coordinator's term",
    of: 'tcc',
    plant: surroundings.mixesEpochs,
    needsClusters: true,
    breaks: [ends, settles],
  },
  {
    bug: 'a participant without open branches stops looking for them',
    of: '2pc',
    plant: participants.restsForever,
    firstSeed: 82_000,
    breaks: [ends, settles],
  },
  {
    bug: 'a message is sent before its record',
    of: 'saga',
    plant: core('saga', cores.sentBeforeLogged(saga)),
    breaks: [record],
  },
  {
    bug: 'a decision is sent before it is logged',
    of: 'tcc',
    plant: core('tcc', cores.sentBeforeLogged(tcc)),
    breaks: [record],
  },
  {
    bug: 'a decision is sent before it is logged',
    of: '2pc',
    plant: core('2pc', cores.sentBeforeLogged(twoPhase)),
    breaks: [record],
  },
  {
    bug: 'a decision is sent before it is logged',
    of: '3pc',
    plant: core('3pc', cores.sentBeforeLogged(threePhase)),
    breaks: [record],
  },
  {
    bug: 'the turn back is not forced',
    of: 'saga',
    plant: core('saga', cores.nothingForced(saga)),
    breaks: [record],
  },
  {
    bug: 'the decision is not forced',
    of: '2pc',
    plant: core('2pc', cores.nothingForced(twoPhase)),
    breaks: [record],
  },
  {
    bug: 'the abort of a missing vote is not forced',
    of: '2pc',
    plant: core('2pc', cores.lazyAbort(twoPhase)),
    breaks: [record],
  },
  {
    bug: 'the abort of a missing vote is not forced',
    of: 'tcc',
    plant: core('tcc', cores.lazyAbort(tcc)),
    breaks: [record],
  },
  {
    bug: 'lost messages are not repeated',
    of: 'saga',
    plant: core('saga', cores.neverRepeated(saga)),
    breaks: [ends, settles],
  },
  {
    bug: 'lost messages are not repeated',
    of: '2pc',
    plant: core('2pc', cores.neverRepeated(twoPhase)),
    breaks: [ends, settles],
  },
  {
    bug: 'compensation runs in forward order',
    of: 'saga',
    plant: core('saga', cores.forwardCompensation),
    breaks: [order],
  },
  {
    bug: 'compensation is lost when the coordinator dies in it',
    of: 'saga',
    plant: core('saga', cores.compensationLost),
    breaks: [ends, told],
  },
  { bug: 'there is no protocol', of: 'saga', plant: core('saga', none), breaks: [record, order, told] },
  {
    bug: 'a lost vote counts as a yes',
    of: '2pc',
    plant: core('2pc', cores.silenceIsConsent(twoPhase, 'prepare')),
    breaks: [votes],
  },
  {
    bug: 'a lost vote counts as a yes',
    of: 'tcc',
    plant: core('tcc', cores.silenceIsConsent(tcc, 'try')),
    breaks: [votes],
  },
  {
    bug: 'a lost vote counts as a yes',
    of: '3pc',
    plant: core('3pc', cores.silenceIsConsent(threePhase, 'can-commit')),
    breaks: [votes],
  },
  {
    bug: 'recovery aborts what is committed',
    of: '2pc',
    plant: core('2pc', cores.alwaysPresumedAbort),
    breaks: [record, stays, together, told],
  },
  {
    bug: 'a divergence is not logged',
    of: '3pc',
    plant: core('3pc', cores.divergenceUnsaid),
    firstSeed: 2_400,
    breaks: ['a divergence is known'],
  },
  {
    bug: 'the fence is missing',
    of: 'saga',
    plant: participants.withoutFence,
    breaks: [conserved],
  },
  {
    bug: 'the fence is missing',
    of: 'tcc',
    plant: participants.withoutFence,
    breaks: [conserved],
  },
  {
    bug: 'an empty cancel is forgotten',
    of: 'saga',
    plant: participants.forgetsEmptyCancel,
    breaks: ['a cancel is remembered'],
  },
  {
    bug: 'an empty cancel is forgotten',
    of: 'tcc',
    plant: participants.forgetsEmptyCancel,
    breaks: ['a cancel is remembered'],
  },
  {
    bug: 'an empty abort is forgotten',
    of: '2pc',
    plant: participants.forgetsEmptyCancel,
    breaks: ['a cancel is remembered'],
  },
  {
    bug: 'a cancel is repeated',
    of: 'saga',
    plant: participants.cancelsTwice,
    breaks: [conserved],
  },
  {
    bug: 'a refusal is forgotten',
    of: 'saga',
    plant: participants.forgetsRefusal,
    breaks: [stays],
  },
  {
    bug: 'a branch joins after the rollback',
    of: 'saga',
    plant: participants.joinsAfterRollback,
    breaks: [stays],
  },
  {
    bug: 'a branch joins after the rollback',
    of: 'tcc',
    plant: participants.joinsAfterRollback,
    breaks: [stays],
  },
  {
    bug: 'a branch joins after the rollback',
    of: '2pc',
    plant: participants.joinsAfterRollback,
    breaks: [stays],
  },
  {
    bug: 'copies of a participant overwrite each other’s decision',
    of: '3pc',
    plant: participants.lastMarkerCounts,
    firstSeed: 9_900,
    breaks: [one, told, together, settles, ends],
  },
  {
    bug: 'a yes is said before it is durable',
    of: '2pc',
    plant: participants.votesBeforePreparing,
    breaks: [votes],
  },
  {
    bug: 'a prepare that failed is reported as prepared',
    of: '2pc',
    plant: participants.takesRollbackForPrepared,
    breaks: [votes],
  },
  {
    bug: 'an unknown gid is a failure of commit',
    of: '2pc',
    plant: participants.unknownIsFailure,
    breaks: [ends, settles],
  },
  {
    bug: 'an unknown gid is taken for an abort',
    of: '2pc',
    plant: all(participants.unknownIsFailure, core('2pc', cores.unknownIsAborted)),
    breaks: [told],
  },
  {
    bug: 'recovery aborts a live prepare',
    of: '2pc',
    plant: participants.abortsLivePrepares,
    breaks: [votes, together],
  },
  {
    bug: 'an abort leaves no fence',
    of: '2pc',
    plant: participants.rollsBackWithoutFence,
    breaks: ['a cancel is remembered'],
  },
  {
    bug: 'participants don’t check the term',
    of: '2pc',
    plant: participants.followsEveryTerm,
    breaks: ['an old term is refused'],
  },
  {
    bug: 'the log does not check the term',
    of: '2pc',
    plant: surroundings.logOfEveryTerm,
    breaks: ['only the leader decides'],
  },
  {
    bug: 'a branch in doubt is aborted before the open transactions are read',
    of: '2pc',
    plant: surroundings.answersBeforeReading,
    firstSeed: 13_300,
    breaks: [one, stays, together, told, ends],
  },
  {
    bug: 'a late request begins a transaction again',
    of: '2pc',
    plant: surroundings.beginsAgain,
    breaks: [one, stays],
  },
  {
    bug: 'the idempotency key is not unique',
    of: 'saga',
    plant: surroundings.keyIsNotUnique,
    breaks: ['a key pays once'],
  },
  {
    bug: 'a retry starts an order that a full coordinator has refused',
    of: 'tcc',
    plant: surroundings.forgetsOverload,
    breaks: ['a key pays once', votes, together, told],
  },
  {
    bug: 'a repair cannot undo a CONFIRMED order',
    of: '3pc',
    plant: participants.confirmedOrderStays,
    firstSeed: 2_400,
    breaks: ['a repair ends with one outcome'],
  },
  {
    bug: 'an aborted branch commits, and is compensated',
    of: '2pc',
    plant: participants.compensatesAbort,
    breaks: ['only committed work is visible'],
  },
  {
    bug: 'an aborted branch commits, and is compensated',
    of: '3pc',
    plant: participants.compensatesAbort,
    breaks: ['only committed work is visible'],
  },
  {
    bug: 'a rejected branch takes its batch along',
    of: 'saga',
    plant: participants.rejectsNeighbours,
    firstSeed: 2_100,
    breaks: [order, told, together],
  },
  {
    bug: 'the branches of a batch get each other’s results',
    of: 'saga',
    plant: participants.mixesResults,
    firstSeed: 2_100,
    breaks: [order, told, together],
  },
  {
    bug: 'the branches of a batch are judged as if each were alone',
    of: 'saga',
    plant: participants.forgetsNeighbours,
    breaks: [conserved],
  },
  {
    bug: 'a branch is rejected because of the others in its batch',
    of: 'tcc',
    plant: participants.rejectsInsteadOfWaiting,
    firstSeed: 3_200,
    breaks: ['a rejection has a reason'],
  },
  {
    bug: 'a repeated message takes effect twice in one batch',
    of: 'saga',
    plant: participants.repeatsWithinBatch,
    breaks: [conserved],
  },
  {
    bug: 'a batch that failed counts as done',
    of: 'tcc',
    plant: participants.failedBatchIsDone,
    breaks: [votes],
  },
];
