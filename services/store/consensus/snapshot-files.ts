import { createHash } from 'node:crypto';
import { readdir, readFile, unlink } from 'node:fs/promises';
import path from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { SnapshotHeader } from '#generated/tristate/consensus/v1/consensus.js';
import type { Entry, SnapshotEnd } from '#protocols/consensus/raft/messages.js';
import { decodeSnapshotEnd, encodeSnapshotEnd } from './codec.js';
import { writeDurably } from './durable-files.js';
import { CorruptFile } from './log-frames.js';
import type { RecoveredLog } from './write-ahead-log.js';

export interface Snapshot {
  readonly end: SnapshotEnd;
  readonly clusterId: string;
  readonly state: Uint8Array;
}

/** A large state must not delay heartbeats. */
const partBytes = 256 * 1024;

const namePattern = /^snapshot-(\d+)$/;
const hashBytes = 32;

/**
 * Snapshots of a member: length and content of the header, the state, and a SHA-256 of all this. Only the latest one is
 * kept.
 */
export class SnapshotFiles {
  constructor(private readonly folder: string) {}

  /** Undefined if this member has never belonged to a cluster. */
  async readLatest(): Promise<Snapshot | undefined> {
    const name = (await this.names()).at(-1);
    if (name === undefined) return undefined;
    const file = path.join(this.folder, name);
    const bytes = await readFile(file);
    const content = bytes.subarray(0, -hashBytes);
    const hash = createHash('sha256');
    for (const part of partsOf(content)) {
      hash.update(part);
      await nextTurn();
    }
    if (bytes.length <= hashBytes + 4 || !hash.digest().equals(bytes.subarray(-hashBytes)))
      throw new CorruptFile(file, 0, 'its checksum is wrong');
    const stateStart = 4 + content.readUInt32BE(0);
    const header = SnapshotHeader.decode(content.subarray(4, stateStart));
    return {
      end: decodeSnapshotEnd(header),
      clusterId: header.clusterId,
      state: content.subarray(stateStart),
    };
  }

  /** @param state is read part by part between the writes */
  async write({ end, clusterId }: Omit<Snapshot, 'state'>, state: Iterable<Uint8Array>): Promise<void> {
    const header = SnapshotHeader.encode(encodeSnapshotEnd(end, clusterId)).finish();
    const length = Buffer.alloc(4);
    length.writeUInt32BE(header.length);
    const name = `snapshot-${String(end.index).padStart(16, '0')}`;
    await writeDurably(path.join(this.folder, name), withHash([length, header], state));
    for (const other of await this.names()) if (other < name) await unlink(path.join(this.folder, other));
  }

  private async names(): Promise<string[]> {
    return (await readdir(this.folder)).filter((name) => namePattern.test(name)).sort();
  }
}

/** Entries of the log behind the snapshot. After a crash, older ones may be left from before it was installed. */
export function entriesAfter({ end }: Snapshot, { firstIndex, entries }: RecoveredLog): Entry<Uint8Array>[] {
  const lastIndex = firstIndex + entries.length - 1;
  if (entries.length === 0 || lastIndex <= end.index) return [];
  if (firstIndex > end.index + 1)
    throw new Error(`The log begins with entry ${firstIndex}, and the snapshot ends with entry ${end.index}`);
  const same = entries[end.index - firstIndex];
  const isSameLog = same === undefined || same.term === end.term;
  return isSameLog ? entries.slice(end.index + 1 - firstIndex) : [];
}

export function* partsOf(bytes: Uint8Array): Generator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += partBytes) yield bytes.subarray(at, at + partBytes);
}

function* withHash(...sources: readonly Iterable<Uint8Array>[]): Generator<Uint8Array> {
  const hash = createHash('sha256');
  for (const parts of sources)
    for (const part of parts) {
      hash.update(part);
      yield part;
    }
  yield hash.digest();
}
