import type { StateMachine } from '../consensus/replicated-log.js';
import {
  AlarmRequest_AlarmAction as AlarmAction,
  AlarmType,
  type AlarmMember,
  type AlarmRequest,
  type AlarmResponse,
  type CompactionRequest,
  type CompactionResponse,
  type LeaseGrantRequest,
  type LeaseGrantResponse,
  type LeaseRevokeRequest,
  type LeaseRevokeResponse,
  type RequestOp,
  type TxnRequest,
} from '#generated/store/rpc.js';
import { Command, Snapshot } from '#generated/store/state.js';
import { KeyHistory, type Write } from './key-history.js';
import { bytesOf, keyOf } from './key-range.js';
import { LeaseTable, maxTtl } from './lease-table.js';
import type { RefusalReason } from './refusals.js';
import { transact } from './transaction.js';
import { checkPut, deleteRange, headerAt, put } from './write-requests.js';

type WritesListener = (writes: readonly Write[]) => void;

/** Limits of one part of a snapshot, which is encoded at once. */
const maxWritesInPart = 500;
const maxValuesInPart = 256 * 1024;

/** The keys, leases and alarms on which the members agree. A refused command changes nothing. */
export class StoreState implements StateMachine {
  readonly history = new KeyHistory();
  readonly leases = new LeaseTable();
  private alarms: AlarmMember[] = [];
  private readonly writeListeners: WritesListener[] = [];
  private readonly restoreListeners: ((revisionBefore: number) => void)[] = [];

  /** Called after each request that has written, with all its writes. */
  onWrites(listener: WritesListener): void {
    this.writeListeners.push(listener);
  }

  /** Called when a snapshot has replaced the state. */
  onRestore(listener: (revisionBefore: number) => void): void {
    this.restoreListeners.push(listener);
  }

  get isFull(): boolean {
    return this.alarms.some(({ alarm }) => alarm === AlarmType.NOSPACE);
  }

  /** @returns the response, or the reason of the refusal */
  apply(entry: Uint8Array): unknown {
    const { command } = Command.decode(entry);
    const result = command === undefined ? undefined : this.execute(command);
    const writes = this.history.commit();
    if (writes.length > 0) for (const listener of this.writeListeners) listener(writes);
    return result;
  }

  snapshot(): Iterable<Uint8Array> {
    const { revision, compactRevision } = this.history;
    const leases = Array.from(this.leases.all(), ({ id, ttl }) => ({ id, ttl }));
    const head = { revision: BigInt(revision), compactRevision: BigInt(compactRevision), leases };
    const first = Snapshot.encode({ ...head, alarms: this.alarms, writes: [] }).finish();
    return encodeParts(first, this.history.all());
  }

  restore(bytes: Uint8Array): void {
    const before = this.history.revision;
    const { revision, compactRevision, writes, leases, alarms } = Snapshot.decode(bytes);
    this.history.restore(Number(revision), Number(compactRevision), writes);
    this.leases.clear();
    for (const { id, ttl } of leases) this.leases.grant(id, ttl);
    for (const kv of this.history.range({ from: '', to: undefined }))
      this.leases.move(keyOf(kv.key), 0n, kv.lease);
    this.alarms = alarms;
    for (const listener of this.restoreListeners) listener(before);
  }

  private execute(command: NonNullable<Command['command']>): unknown {
    switch (command.$case) {
      case 'put':
        return this.isFull ? refuse('no-space') : (checkPut(this, command.value) ?? put(this, command.value));
      case 'deleteRange':
        return deleteRange(this, command.value);
      case 'txn':
        return this.isFull && hasPut(command.value) ? refuse('no-space') : transact(this, command.value);
      case 'compact':
        return this.compact(command.value);
      case 'grant':
        return this.isFull ? refuse('no-space') : this.grant(command.value);
      case 'revoke':
        return this.revoke(command.value);
      case 'alarm':
        return this.changeAlarm(command.value);
    }
  }

  private compact({ revision }: CompactionRequest): CompactionResponse | RefusalReason {
    if (revision <= this.history.compactRevision) return 'compacted';
    if (revision > this.history.revision) return 'future-revision';
    this.history.compact(Number(revision));
    return { header: headerAt(this.history.revision) };
  }

  private grant({ ID, TTL }: LeaseGrantRequest): LeaseGrantResponse | RefusalReason {
    if (TTL > maxTtl) return 'lease-ttl-too-large';
    if (this.leases.find(ID) !== undefined) return 'lease-exists';
    const { ttl } = this.leases.grant(ID, TTL);
    return { header: headerAt(this.history.revision), ID, TTL: ttl, error: '' };
  }

  private revoke({ ID }: LeaseRevokeRequest): LeaseRevokeResponse | RefusalReason {
    const lease = this.leases.find(ID);
    if (lease === undefined) return 'lease-not-found';
    // The members must delete in the same order.
    for (const key of [...lease.keys].sort()) this.history.delete(key, bytesOf(key));
    this.leases.revoke(ID);
    const { history } = this;
    return { header: headerAt(history.hasUncommitted ? history.nextRevision : history.revision) };
  }

  /** Active alarms of a kind and a member, or of all. */
  alarmsOf({ alarm, memberID }: Pick<AlarmRequest, 'alarm' | 'memberID'>): AlarmMember[] {
    return this.alarms.filter(
      (one) =>
        (alarm === AlarmType.NONE || one.alarm === alarm) && (memberID === 0n || one.memberID === memberID),
    );
  }

  private changeAlarm({ action, alarm, memberID }: AlarmRequest): AlarmResponse {
    const active = this.alarmsOf({ alarm, memberID });
    if (action === AlarmAction.DEACTIVATE) this.alarms = this.alarms.filter((one) => !active.includes(one));
    if (action !== AlarmAction.ACTIVATE || active.length > 0)
      return { header: headerAt(this.history.revision), alarms: active };
    const raised = { memberID, alarm };
    this.alarms = [...this.alarms, raised];
    return { header: headerAt(this.history.revision), alarms: [raised] };
  }
}

function* encodeParts(first: Uint8Array, all: Iterable<Write>): Generator<Uint8Array> {
  yield first;
  const nothing = { revision: 0n, compactRevision: 0n, leases: [], alarms: [] };
  let writes: Snapshot['writes'] = [];
  let bytes = 0;
  for (const { kv, sub, deleted } of all) {
    writes.push({ kv, sub, deleted });
    bytes += kv.value.length;
    if (writes.length < maxWritesInPart && bytes < maxValuesInPart) continue;
    yield Snapshot.encode({ ...nothing, writes }).finish();
    writes = [];
    bytes = 0;
  }
  yield Snapshot.encode({ ...nothing, writes }).finish();
}

const refuse = (reason: RefusalReason): RefusalReason => reason;

function hasPut({ success, failure }: TxnRequest): boolean {
  return [...success, ...failure].some(
    ({ request }: RequestOp) =>
      request?.$case === 'requestPut' || (request?.$case === 'requestTxn' && hasPut(request.value)),
  );
}
