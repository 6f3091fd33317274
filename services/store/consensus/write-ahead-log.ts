import { constants } from 'node:fs';
import { open, readdir, readFile, unlink, type FileHandle } from 'node:fs/promises';
import path from 'node:path';
import { LogWrite, type LogRecord } from '#generated/tristate/consensus/v1/consensus.js';
import type { Entry } from '#protocols/consensus/raft/messages.js';
import { decodeEntry } from './codec.js';
import { isDiskFull, syncFolder, truncateDurably } from './durable-files.js';
import { CorruptFile, decodeFrames, encodeFrame } from './log-frames.js';

/** Content of a log: the last term and vote, and the entries with the index of the first one. */
export interface RecoveredLog {
  term: number;
  vote: string | undefined;
  firstIndex: number;
  entries: Entry<Uint8Array>[];
}

interface Segment {
  readonly number: number;
  readonly file: string;
  /** Highest index of its entries. A snapshot that contains it replaces the segment. */
  lastIndex: number;
}

const maxSegmentBytes = 16 * 1024 * 1024;
const namePattern = /^log-(\d+)$/;

/**
 * Log on disk, in segments. A write returns when its data is on disk, and contains all records that were waiting (group
 * commit). The caller starts one write at a time.
 */
export class WriteAheadLog {
  private handle: FileHandle | undefined;
  private end = 0;

  private constructor(
    private readonly folder: string,
    private readonly segments: Segment[],
    private latest: Pick<LogRecord, 'term' | 'vote'>,
  ) {}

  /** Bytes since the start of the oldest segment, roughly. */
  get bytes(): number {
    return Math.max(0, this.segments.length - 1) * maxSegmentBytes + this.end;
  }

  /** @throws CorruptFile if a complete write was damaged */
  static async open(folder: string): Promise<{ log: WriteAheadLog; recovered: RecoveredLog }> {
    const names = (await readdir(folder)).filter((name) => namePattern.test(name)).sort();
    const recovered: RecoveredLog = { term: 0, vote: undefined, firstIndex: 1, entries: [] };
    const segments: Segment[] = [];
    for (const name of names) {
      const file = path.join(folder, name);
      const bytes = await readFile(file);
      const { contents, end } = decodeFrames(file, bytes);
      if (end < bytes.length && name !== names.at(-1))
        throw new CorruptFile(file, end, 'a write is unreadable, and a later file exists');
      // Later writes would be lost behind an incomplete one.
      if (end < bytes.length) await truncateDurably(file, end);
      const segment = { number: Number(namePattern.exec(name)?.[1]), file, lastIndex: 0 };
      segments.push(segment);
      for (const content of contents)
        for (const record of LogWrite.decode(content).records) {
          replay(recovered, record);
          segment.lastIndex = Math.max(segment.lastIndex, lastIndexOf(record));
        }
    }
    const log = new WriteAheadLog(folder, segments, { term: recovered.term, vote: recovered.vote ?? '' });
    await log.startSegment();
    return { log, recovered };
  }

  /** Returns when the records are on disk. After an error for lack of space, the same records can be written again. */
  async write(records: readonly LogRecord[]): Promise<void> {
    if (this.end >= maxSegmentBytes) await this.startSegment();
    const segment = this.segments.at(-1);
    const last = records.at(-1);
    if (segment === undefined || last === undefined) return;
    await this.append(encodeFrame(LogWrite.encode({ records: [...records] }).finish()));
    this.latest = { term: last.term, vote: last.vote };
    for (const record of records) segment.lastIndex = Math.max(segment.lastIndex, lastIndexOf(record));
  }

  /** Removes segments that contain only entries up to `index`. */
  async removeThrough(index: number): Promise<void> {
    while (this.segments.length > 1 && (this.segments[0]?.lastIndex ?? 0) <= index) {
      const [oldest] = this.segments.splice(0, 1);
      if (oldest !== undefined) await unlink(oldest.file);
    }
  }

  async close(): Promise<void> {
    await this.handle?.close();
    this.handle = undefined;
  }

  private async append(frame: Buffer): Promise<void> {
    const { handle } = this;
    if (handle === undefined) throw new Error('The log is closed');
    let written = 0;
    try {
      while (written < frame.length)
        written += (await handle.write(frame, written, frame.length - written, this.end + written))
          .bytesWritten;
    } catch (error) {
      // Only complete writes may remain, since the next one follows them.
      if (isDiskFull(error)) await handle.truncate(this.end);
      throw error;
    }
    this.end += frame.length;
  }

  /** The first record repeats term and vote, so that older segments can be removed. */
  private async startSegment(): Promise<void> {
    const number = (this.segments.at(-1)?.number ?? 0) + 1;
    const file = path.join(this.folder, `log-${String(number).padStart(10, '0')}`);
    // Each write returns after its data is on disk. One call instead of write and fdatasync saves a turn of Node's threads.
    const flags = constants.O_CREAT | constants.O_WRONLY | constants.O_TRUNC | constants.O_DSYNC;
    const next = await open(file, flags, 0o600);
    await this.handle?.close();
    this.handle = next;
    this.end = 0;
    await this.append(
      encodeFrame(LogWrite.encode({ records: [{ ...this.latest, from: 0, entries: [] }] }).finish()),
    );
    await syncFolder(this.folder);
    this.segments.push({ number, file, lastIndex: 0 });
  }
}

function lastIndexOf({ from, entries }: LogRecord): number {
  return entries.length === 0 ? 0 : from + entries.length - 1;
}

function replay(log: RecoveredLog, { term, vote, from, entries }: LogRecord): void {
  log.term = term;
  log.vote = vote === '' ? undefined : vote;
  // The first record of a segment has no entries, and replaces none.
  if (from === 0) return;
  // Entries that a snapshot has replaced may be missing.
  if (log.entries.length === 0 || from < log.firstIndex || from > log.firstIndex + log.entries.length) {
    log.firstIndex = from;
    log.entries = [];
  }
  log.entries.length = Math.min(log.entries.length, from - log.firstIndex);
  for (const entry of entries) log.entries.push(decodeEntry(entry));
}
