import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { Failure } from '#client/failure.js';
import type { Doubt } from '#contract/console/experiment.js';

/**
 * The circumstances, such as the computer, that must be equal for two measurements to be comparable. Each key names one
 * circumstance, and appears in the error message if its value has changed.
 */
export type Conditions = Readonly<Record<string, string>>;

interface Entry {
  readonly key: string;
  /** ISO 8601. */
  readonly at: string;
  readonly conditions: Conditions;
  readonly isStarved: boolean;
  readonly result: unknown;
}

const entryStart = '{"key":';

/** True if other programs took the CPU time that a measurement needed. */
export const isStarved = (doubts: readonly Doubt[]): boolean => doubts.some(({ code }) => code === 'starved');

/**
 * The finished measurements of `tristate evolution`. With a file, each measurement is appended as one line of JSON and
 * flushed, so a run can resume after Ctrl-C or a crash.
 */
export class Journal {
  private readonly entries = new Map<string, Entry>();
  /** The time of the latest measurement, in ISO 8601. */
  updatedAt = new Date().toISOString();

  /** @throws Failure if the file is no journal, or has measurements that were made under other conditions */
  constructor(
    private readonly conditions: Conditions,
    private readonly file?: string,
  ) {
    const text = file !== undefined && existsSync(file) ? readFileSync(file, 'utf8') : '';
    for (const line of text.split('\n')) {
      if (!entryStart.startsWith(line.slice(0, entryStart.length)))
        throw new Failure(
          `${file} is no journal of \`tristate evolution\`. Name another file with --journal.`,
        );
      const entry = parseEntry(line);
      if (entry === undefined) continue;
      const changed = Object.keys(conditions).filter((name) => entry.conditions[name] !== conditions[name]);
      if (changed.length > 0) throw new Failure(this.describeMismatch(changed));
      this.keep(entry);
    }
  }

  get size(): number {
    return this.entries.size;
  }

  /** False if the measurement is missing, or if other programs disturbed it and it must be repeated. */
  isDone(key: string): boolean {
    return this.entries.get(key)?.isStarved === false;
  }

  find<Result>(key: string): Result | undefined {
    return this.entries.get(key)?.result as Result | undefined;
  }

  add(key: string, result: unknown, doubts: readonly Doubt[] = []): void {
    const at = new Date().toISOString();
    const entry: Entry = { key, at, conditions: this.conditions, isStarved: isStarved(doubts), result };
    // Write the line break before the entry. If a crash has left the last line incomplete, this entry still starts on a
    // line of its own.
    if (this.file !== undefined) appendFileSync(this.file, `\n${JSON.stringify(entry)}`, { flush: true });
    this.keep(entry);
  }

  describeMismatch(changed: readonly string[]): string {
    return (
      `The measurements in ${this.file ?? 'this run'} cannot be mixed with new ones, because this has changed: ${changed.join('; ')}. ` +
      'Restore those conditions to continue. To start again, delete the file, or name another one with --journal.'
    );
  }

  private keep(entry: Entry): void {
    this.entries.set(entry.key, entry);
    this.updatedAt = entry.at;
  }
}

/** Returns undefined for an empty line, and for a line that a crash has cut short. */
function parseEntry(line: string): Entry | undefined {
  try {
    const entry = JSON.parse(line) as Entry;
    return { ...entry, conditions: { ...entry.conditions } };
  } catch {
    return undefined;
  }
}
