import { createHash } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { ReplicatedLog } from '../consensus/replicated-log.js';
import {
  AlarmRequest_AlarmAction as AlarmAction,
  type AlarmRequest,
  type AlarmResponse,
  type DefragmentResponse,
  type HashKVRequest,
  type HashKVResponse,
  type MoveLeaderRequest,
  type MoveLeaderResponse,
  type SnapshotResponse,
  type StatusResponse,
} from '#generated/store/rpc.js';
import { changed, type Agreement } from './agreement.js';
import { hashHistory } from './hash-history.js';
import { checkRevision } from './range-request.js';
import { Refusal } from './refusals.js';
import type { StoreState } from './store-state.js';

/** Version of etcd's API that the store follows. Clients decide by it which calls they make. */
export const apiVersion = '3.4.23';

/** The size of a saved snapshot must be a multiple of this, besides its checksum: `etcdctl` checks it. */
const pageBytes = 512;
const hashBytes = 32;

export class MaintenanceRequests {
  constructor(
    private readonly state: StoreState,
    private readonly log: ReplicatedLog,
    private readonly agreement: Agreement,
  ) {}

  status(): Promise<StatusResponse> {
    const { memberId, leader, term, committedIndex, appliedIndex, members } = this.log.status();
    const size = BigInt(this.state.history.sizeBytes);
    return Promise.resolve({
      header: this.agreement.header(),
      version: apiVersion,
      dbSize: size,
      dbSizeInUse: size,
      leader: leader ?? 0n,
      raftIndex: BigInt(committedIndex),
      raftTerm: BigInt(term),
      raftAppliedIndex: BigInt(appliedIndex),
      errors: [
        ...(leader === undefined ? ['etcdserver: no leader'] : []),
        ...(this.state.isFull ? [`memberID:${memberId} alarm:NOSPACE `] : []),
      ],
      isLearner: members.some(({ id, isLearner }) => id === memberId && isLearner),
    });
  }

  async alarm(request: AlarmRequest): Promise<AlarmResponse> {
    if (request.action !== AlarmAction.GET)
      return this.agreement.execute<AlarmResponse>({ $case: 'alarm', value: request });
    const alarms = this.state.alarmsOf(request);
    // As in etcd, this response has no header.
    return { header: undefined, alarms };
  }

  async hashKV({ revision }: HashKVRequest): Promise<HashKVResponse> {
    await this.agreement.confirmRead();
    const { history } = this.state;
    for (;;) {
      const refusal = checkRevision(revision, history);
      if (refusal !== undefined) throw new Refusal(refusal);
      const hash = await hashHistory(history, revision === 0n ? history.revision : Number(revision));
      if (hash === undefined) continue;
      return { header: this.agreement.header(), hash, compactRevision: BigInt(history.compactRevision) };
    }
  }

  /** The data has no file with gaps, so there is nothing to do. */
  defragment(): Promise<DefragmentResponse> {
    return Promise.resolve({ header: undefined });
  }

  async moveLeader({ targetID }: MoveLeaderRequest): Promise<MoveLeaderResponse> {
    if (!this.agreement.isLeader) throw new Refusal('not-leader');
    await changed(this.log.transferLeadership(targetID));
    return { header: undefined };
  }

  /** The state in the store's own format, with its SHA-256 at the end. */
  async *snapshot(): AsyncGenerator<SnapshotResponse> {
    const parts: Uint8Array[] = [];
    for (const part of this.state.snapshot()) {
      parts.push(part);
      await nextTurn();
    }
    const length = parts.reduce((sum, part) => sum + part.length, 0);
    parts.push(Buffer.alloc((pageBytes - (length % pageBytes)) % pageBytes));
    const hash = createHash('sha256');
    let remaining = Math.ceil(length / pageBytes) * pageBytes + hashBytes;
    const respond = (blob: Uint8Array): SnapshotResponse => {
      remaining -= blob.length;
      return { header: undefined, remainingBytes: BigInt(remaining), blob: Buffer.from(blob) };
    };
    for (const part of parts) {
      hash.update(part);
      yield respond(part);
    }
    yield respond(hash.digest());
  }
}
