import type { LogRecord } from '#generated/tristate/consensus/v1/consensus.js';
import type { Position } from '#protocols/consensus/raft/messages.js';
import { isDiskFull } from './durable-files.js';
import { partsOf, type Snapshot, type SnapshotFiles } from './snapshot-files.js';
import type { SpaceReserve } from './space-reserve.js';
import type { WriteAheadLog } from './write-ahead-log.js';

type Write =
  | { readonly type: 'record'; readonly record: LogRecord; readonly last: Position }
  /** A snapshot of another member, which replaces the log. */
  | { readonly type: 'snapshot'; readonly snapshot: Snapshot };

interface Pending {
  readonly write: Write;
  /** Messages that promise what the write contains. */
  readonly afterwards: (() => void)[];
}

export interface DiskEvents {
  persisted(term: number, last: Position): void;
  /** A write has not ended within the election timeout, or there is no space. */
  stalled(): void;
  /** The state of the disk is unknown: the process must end. */
  failed(error: unknown): void;
  measured(seconds: number): void;
}

const retryAfterMs = 250;

/**
 * Executes the writes of a member in order. One write to the log contains all records that are waiting. Without space, a
 * write is repeated until there is some.
 */
export class DiskQueue {
  private pending: Pending[] = [];
  private writing: Pending[] = [];
  private isRunning = false;
  private idle: (() => void)[] = [];

  constructor(
    private readonly log: WriteAheadLog,
    private readonly snapshots: SnapshotFiles,
    private readonly reserve: SpaceReserve,
    private readonly stallMs: number,
    private readonly events: DiskEvents,
  ) {}

  add(write: Write): void {
    this.pending.push({ write, afterwards: [] });
    if (!this.isRunning) void this.run();
  }

  /** Calls `send` after all writes so far. */
  afterWrites(send: () => void): void {
    const last = this.pending.at(-1) ?? this.writing.at(-1);
    if (last === undefined) send();
    else last.afterwards.push(send);
  }

  /** Resolves when nothing is being written. */
  async settled(): Promise<void> {
    if (this.isRunning) await new Promise<void>((resolve) => this.idle.push(resolve));
  }

  private async run(): Promise<void> {
    this.isRunning = true;
    while (this.pending.length > 0) {
      this.writing = this.takeBatch();
      const startedMs = performance.now();
      const stalled = setInterval(() => this.events.stalled(), this.stallMs);
      try {
        await this.write(this.writing.map(({ write }) => write));
      } catch (error) {
        // After a failed write the content of the disk is unknown, so this member acknowledges nothing any more.
        return this.events.failed(error);
      } finally {
        clearInterval(stalled);
      }
      this.events.measured((performance.now() - startedMs) / 1_000);
      this.finish();
    }
    this.isRunning = false;
    for (const resolve of this.idle.splice(0)) resolve();
  }

  private finish(): void {
    const written = this.writing;
    this.writing = [];
    for (const { afterwards } of written) for (const send of afterwards) send();
    const last = written.at(-1)?.write;
    if (last?.type === 'record') this.events.persisted(last.record.term, last.last);
  }

  /** All records up to the next snapshot, or a snapshot. */
  private takeBatch(): Pending[] {
    const next = this.pending.findIndex(({ write }) => write.type === 'snapshot');
    const count = next === 0 ? 1 : next < 0 ? this.pending.length : next;
    return this.pending.splice(0, count);
  }

  private async write(batch: readonly Write[]): Promise<void> {
    const [first] = batch;
    const records = batch.flatMap((write) => (write.type === 'record' ? [write.record] : []));
    for (;;) {
      try {
        if (first?.type === 'snapshot')
          await this.snapshots.write(first.snapshot, partsOf(first.snapshot.state));
        else await this.log.write(records);
        return;
      } catch (error) {
        if (!isDiskFull(error)) throw error;
        if (await this.reserve.release()) continue;
        this.events.stalled();
        await new Promise((resolve) => setTimeout(resolve, retryAfterMs));
      }
    }
  }
}
