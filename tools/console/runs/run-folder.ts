import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import type { RunSummary } from '#contract/console/runs.js';
import type { ProcessId } from '#launcher/system/process-table.js';
import type { OutputFiles } from './command-line.js';

/** Data with which the console follows a run again after a restart. */
export interface RunRecord extends RunSummary {
  readonly process: ProcessId;
}

const maxErrorLines = 12;

/** The files of one run: its record, its events, its error output and its report. */
export class RunFolder {
  private readBytes = 0;
  private readonly recordPath: string;
  private readonly eventsPath: string;
  private readonly errorsPath: string;
  readonly reportPath: string;

  constructor(readonly path: string) {
    this.recordPath = join(path, 'run.json');
    this.eventsPath = join(path, 'events.jsonl');
    this.errorsPath = join(path, 'errors.txt');
    this.reportPath = join(path, 'report.html');
  }

  /** Gives a command the files for its output. */
  create<T>(start: (output: OutputFiles) => T): T {
    mkdirSync(this.path, { recursive: true });
    const output = { stdout: openSync(this.eventsPath, 'w'), stderr: openSync(this.errorsPath, 'w') };
    try {
      return start(output);
    } finally {
      closeSync(output.stdout);
      closeSync(output.stderr);
    }
  }

  /** False if the console was killed before it wrote the record. */
  get exists(): boolean {
    return existsSync(this.recordPath);
  }

  get hasReport(): boolean {
    return existsSync(this.reportPath);
  }

  readRecord(): RunRecord {
    return JSON.parse(readFileSync(this.recordPath, 'utf8')) as RunRecord;
  }

  /** Replaces the record at once, so that a killed console leaves no half of it. */
  writeRecord(record: RunRecord): void {
    const temporary = `${this.recordPath}.new`;
    writeFileSync(temporary, JSON.stringify(record));
    renameSync(temporary, this.recordPath);
  }

  /** The events since the previous call. The last line may still be incomplete. */
  readNewEvents<Event>(): Event[] {
    const bytes = readFileSync(this.eventsPath).subarray(this.readBytes);
    const end = bytes.lastIndexOf('\n') + 1;
    this.readBytes += end;
    const lines = bytes.toString('utf8', 0, end).split('\n').slice(0, -1);
    return lines.map((line) => JSON.parse(line) as Event);
  }

  /** The last lines of the error output. */
  readErrors(): string {
    return readFileSync(this.errorsPath, 'utf8').trim().split('\n').slice(-maxErrorLines).join('\n');
  }

  remove(): void {
    rmSync(this.path, { recursive: true, force: true });
  }
}
