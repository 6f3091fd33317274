import { mkdir, readFile } from 'node:fs/promises';
import path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Introduction, IntroductionReply } from '#generated/tristate/consensus/v1/consensus.js';
import type { MemberId } from '#protocols/consensus/raft/messages.js';
import type { Logger } from '#service-kit/logging/logger.js';
import { detailsOf } from './codec.js';
import { writeDurably } from './durable-files.js';
import { answerBeforeStart, answerNewcomer } from './introductions.js';
import { joinCluster, JoinRejected, type ConfiguredMember, type Newcomer } from './join-cluster.js';
import { CorruptFile } from './log-frames.js';
import { PeerSecret } from './peer-secret.js';
import { PeerServer } from './peer-server.js';
import { RaftMember } from './raft-member.js';
import { newMemberId, RaftReplicatedLog } from './raft-replicated-log.js';
import type { ReplicatedLog, StateMachine } from './replicated-log.js';
import { SnapshotFiles, type Snapshot } from './snapshot-files.js';
import { SpaceOfMembers } from './space-of-members.js';
import { SpaceReserve } from './space-reserve.js';
import { WriteAheadLog } from './write-ahead-log.js';

export interface ReplicatedLogOptions {
  readonly name: string;
  /** Folder for log, snapshots and identity. An empty one makes this a new member. */
  readonly folder: string;
  /** Where this member listens for the others. */
  readonly listen: { readonly host: string; readonly port: number };
  readonly clientUrls: readonly string[];
  /** All members, including this one, with their present addresses. */
  readonly members: readonly ConfiguredMember[];
  /** The members refuse callers that do not know it. */
  readonly secret?: string;
  /** Time without a leader before an election, about: 300 ms by default. A loaded machine needs more. */
  readonly electionTimeoutMs?: number;
  readonly logger: Logger;
  /** Called when this member cannot continue, for example after a failed write. The process should end. */
  readonly failed: (error: Error) => void;
  /** Duration of each write to the log. */
  readonly measuredWrite?: (seconds: number) => void;
}

interface Identity {
  readonly id: MemberId;
  /** Missing until the member belongs to a cluster. */
  readonly clusterId?: string;
}

const defaultElectionTimeoutMs = 300;
const checkMs = 500;
/** A replaced member must keep up for this time before its vote counts. */
const provenAfterMs = 3_000;

/** Starts a member with the data in its folder, or finds the cluster of a new one. Returns when it takes part. */
export async function openReplicatedLog(
  options: ReplicatedLogOptions,
  state: StateMachine,
): Promise<ReplicatedLog> {
  const opening = new OpenMember(options, state);
  return opening.open();
}

class OpenMember {
  private readonly secret: PeerSecret;
  private readonly server: PeerServer;
  private readonly snapshots: SnapshotFiles;
  private readonly reserve: SpaceReserve;
  private newcomer: Newcomer | undefined;
  private member: RaftMember | undefined;
  private log: RaftReplicatedLog | undefined;
  private space: SpaceOfMembers | undefined;
  private isClosed = false;
  private checks: NodeJS.Timeout | undefined;
  /** Replacement that receives the log. */
  private follower: { readonly id: MemberId; readonly sinceMs: number } | undefined;
  private isDescribing = false;

  constructor(
    private readonly options: ReplicatedLogOptions,
    private readonly state: StateMachine,
  ) {
    this.secret = new PeerSecret(options.secret);
    this.server = new PeerServer((introduction) => this.answer(introduction), this.secret, options.logger);
    this.snapshots = new SnapshotFiles(options.folder);
    this.reserve = new SpaceReserve(options.folder);
  }

  async open(): Promise<ReplicatedLog> {
    const { folder, listen, logger, failed } = this.options;
    await mkdir(folder, { recursive: true, mode: 0o700 });
    const { id, snapshot } = await this.readOrJoin(() => this.server.listen(listen.host, listen.port));
    await this.reserve.release();
    const { log, recovered } = await WriteAheadLog.open(folder);
    await this.reserve.restore();
    const member = new RaftMember({
      id,
      configured: new Map(this.options.members.map(({ name, address }) => [name, address])),
      snapshot,
      recovered,
      log,
      logger,
      failed,
      state: this.state,
      snapshots: this.snapshots,
      reserve: this.reserve,
      secret: this.secret,
      electionTimeoutMs: this.electionTimeoutMs,
      measuredWrite: this.options.measuredWrite ?? (() => undefined),
    });
    this.member = member;
    this.log = new RaftReplicatedLog(member, () => this.close());
    this.space = new SpaceOfMembers(member, this.reserve);
    this.server.serve(member);
    member.start();
    this.checks = setInterval(() => void this.check(), checkMs);
    return this.log;
  }

  private get electionTimeoutMs(): number {
    return this.options.electionTimeoutMs ?? defaultElectionTimeoutMs;
  }

  private async readOrJoin(listen: () => Promise<number>): Promise<{ id: MemberId; snapshot: Snapshot }> {
    const file = path.join(this.options.folder, 'member.json');
    const identity = await readIdentity(file);
    const snapshot = await this.snapshots.readLatest();
    if (identity?.clusterId !== undefined) {
      if (snapshot === undefined)
        throw new CorruptFile(file, 0, 'it names a cluster, and the snapshot is missing');
      await listen();
      return { id: identity.id, snapshot };
    }
    // The id is on disk before others hear of it.
    const id = identity?.id ?? newMemberId();
    await writeDurably(file, [Buffer.from(JSON.stringify({ id }))]);
    const { name, clientUrls, members, logger } = this.options;
    const self = members.find((one) => one.name === name);
    if (self === undefined) throw new JoinRejected(`${name} is missing in the list of members`);
    this.newcomer = { id, name, peerUrls: [`http://${self.address}`], clientUrls, configured: members };
    await listen();
    const joined = await joinCluster(this.newcomer, this.secret, logger, () => this.isClosed);
    await this.snapshots.write(joined.first, []);
    const joinedIdentity: Identity = { id: joined.id, clusterId: joined.first.clusterId };
    await writeDurably(file, [Buffer.from(JSON.stringify(joinedIdentity))]);
    return { id: joined.id, snapshot: joined.first };
  }

  private async answer(introduction: Introduction): Promise<IntroductionReply> {
    const { member, log, newcomer } = this;
    if (member !== undefined && log !== undefined)
      return answerNewcomer(member, this.options.name, introduction, this.electionTimeoutMs * 2, (change) =>
        log.change(change).then(
          () => 'done',
          () => 'not done',
        ),
      );
    if (newcomer === undefined) throw new Error('This member is starting');
    return answerBeforeStart(newcomer, introduction);
  }

  private async check(): Promise<void> {
    try {
      if (this.reserve.isReleased) await this.reserve.restore();
      this.space?.tell();
      await this.describeItself();
      await this.promoteReplacement();
    } catch (error) {
      this.options.logger.warn({ err: error }, 'a regular check failed');
    }
  }

  /** Tells the cluster where this member is, if that differs from what the cluster remembers. */
  private async describeItself(): Promise<void> {
    const raft = this.member?.raft;
    const self = raft?.members.find(({ id }) => id === this.member?.id);
    if (raft?.leader === undefined || self === undefined || this.isDescribing) return;
    const { name, clientUrls, members } = this.options;
    const known = detailsOf(self);
    const configured = members.find((one) => one.name === name);
    const peerUrls = configured === undefined ? known.peerUrls : [`http://${configured.address}`];
    const details = { ...known, name, peerUrls, clientUrls };
    if (isDeepStrictEqual(details, known)) return;
    this.isDescribing = true;
    // After a refusal, such as another change at the same time, the next check repeats it.
    await this.log?.change({ type: 'describe', id: self.id, details }).catch(() => undefined);
    this.isDescribing = false;
  }

  /** A member that has lost its disk votes again as soon as it has proven that it keeps up. */
  private async promoteReplacement(): Promise<void> {
    const raft = this.member?.raft;
    const learner = raft?.members.find((one) => one.isLearner && detailsOf(one).isReplacement === true);
    if (raft?.role !== 'leader' || learner === undefined || (raft.matchOf(learner.id) ?? 0) === 0) {
      this.follower = undefined;
      return;
    }
    if (this.follower?.id !== learner.id) this.follower = { id: learner.id, sinceMs: performance.now() };
    if (performance.now() - this.follower.sinceMs > provenAfterMs)
      await this.log?.change({ type: 'promote', id: learner.id }).catch(() => undefined);
  }

  private async close(): Promise<void> {
    this.isClosed = true;
    clearInterval(this.checks);
    await this.member?.close();
    await this.server.close();
  }
}

async function readIdentity(file: string): Promise<Identity | undefined> {
  const text = await readFile(file, 'utf8').catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return undefined;
    throw error;
  });
  return text === undefined ? undefined : (JSON.parse(text) as Identity);
}
