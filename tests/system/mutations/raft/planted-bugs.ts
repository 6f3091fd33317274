import type { RaftProperty } from '../../simulation/consensus/raft-properties.js';
import type { NewRaft } from '../../simulation/consensus/simulated-cluster.js';
import * as broken from './broken-raft.js';

export interface PlantedBug {
  readonly bug: string;
  /** Where the bug was seen. */
  readonly source: string;
  readonly newRaft: NewRaft<number>;
  /** A schedule that finds it. After a change of the core or the simulation another one may be needed. */
  readonly seed: number;
  readonly violates: RaftProperty;
}

/** Bugs of other implementations, each in one rule of the core. */
export const plantedBugs: readonly PlantedBug[] = [
  {
    bug: 'a member votes for a candidate with an older log',
    source: 'classic mistake',
    newRaft: (options, disk) => new broken.VotesForOldLog(options, disk),
    seed: 2,
    violates: 'leader completeness',
  },
  {
    bug: 'a late message removes entries that were acknowledged after it was sent',
    source: 'maelstrom, demo/python/raft.py',
    newRaft: (options, disk) => new broken.RemovesNewerEntries(options, disk),
    seed: 1,
    violates: 'progress',
  },
  {
    bug: 'a member responds before its disk has the data',
    source: 'fsync switched off',
    newRaft: (options, disk) => new broken.RespondsBeforeItsDisk(options, disk),
    seed: 1,
    violates: 'durable promises',
  },
  {
    bug: 'half of an even cluster counts as a majority',
    source: 'hashicorp/raft 163a55f',
    newRaft: (options, disk) => new broken.HalfIsAMajority(options, disk),
    seed: 38,
    violates: 'election safety',
  },
  {
    bug: 'a new leader answers reads before it has committed in its own term',
    source: 'Raft thesis 6.4',
    newRaft: (options, disk) => new broken.ReadsBeforeItsFirstCommit(options, disk),
    seed: 29,
    violates: 'linearizable reads',
  },
  {
    bug: 'the leader answers reads without a quorum',
    source: 'RedisRaft #19, etcd #3879',
    newRaft: (options, disk) => new broken.ReadsWithoutQuorum(options, disk),
    seed: 187,
    violates: 'linearizable reads',
  },
  {
    bug: 'the leader counts its own copy before it is on disk',
    source: 'etcd #14370',
    newRaft: (options, disk) => new broken.CountsItsOwnCopyEarly(options, disk),
    seed: 65,
    violates: 'leader completeness',
  },
  {
    bug: 'the response to an old heartbeat confirms a younger read',
    source: 'etcd #20418, etcd-io/raft #397',
    newRaft: (options, disk) => new broken.OldHeartbeatConfirmsRead(options, disk),
    seed: 9071,
    violates: 'linearizable reads',
  },
  {
    bug: 'a follower commits entries behind those that the message has compared',
    source: 'classic mistake',
    newRaft: (options, disk) => new broken.CommitsBehindComparedEntries(options, disk),
    seed: 3,
    violates: 'state machine safety',
  },
  {
    bug: 'the vote is not on disk',
    source: 'phxpaxos #145',
    newRaft: (options, disk) => new broken.ForgetsItsVote(options, disk),
    seed: 1,
    violates: 'durable promises',
  },
  {
    bug: 'a follower acknowledges its last entry instead of the last compared one',
    source: 'classic mistake',
    newRaft: (options, disk) => new broken.AcknowledgesItsLastEntry(options, disk),
    seed: 11,
    violates: 'progress',
  },
  {
    bug: 'a vote of an earlier term counts',
    source: 'MyPaxos #18',
    newRaft: (options, disk) => new broken.CountsOldVotes(options, disk),
    seed: 3257,
    violates: 'election safety',
  },
  {
    bug: 'an entry of an older term is committed by counting copies (Figure 8)',
    source: 'canonical/raft #220',
    newRaft: (options, disk) => new broken.CommitsOldTermsByCounting(options, disk),
    seed: 10097,
    violates: 'leader completeness',
  },
  {
    bug: 'members change before the leader has committed in its own term',
    source: 'Ongaro on raft-dev, 2015; copycat #23, braft #182',
    newRaft: (options, disk) => new broken.ChangesMembersTooEarly(options, disk),
    seed: 418,
    violates: 'leader completeness',
  },
  {
    bug: 'the response to a message of an earlier term confirms a read',
    source: 'this core, found by the simulation',
    newRaft: (options, disk) => new broken.OldTermConfirmsRead(options, disk),
    seed: 1489,
    violates: 'linearizable reads',
  },
];
