import { chmodSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';

import { waitFor } from '#client/wait-for.js';
import type { ProcessPlan } from '../../supervisor/process-supervisor.js';
import type { StateFolder } from '../../state/state-folder.js';
import type { FaketimeEnvironments } from './faketime.js';
import { hasShiftableClock, measureOffsetMs } from './measure-offset.js';

/** libfaketime notices a new offset at the next full second. */
const noticeMs = 2_000;
const toleranceMs = 250;

type Process = Pick<ProcessPlan, 'name' | 'kind' | 'port'>;

/**
 * The wall clocks of a shop with clock faults. Each service and PostgreSQL server loads libfaketime, and has a file with
 * its offset. So an offset outlasts a restart of its process, as that of a machine would.
 */
export class ShiftedClocks {
  private readonly folder: string;
  private readonly offsetsMs = new Map<string, number>();

  /** @param dataFolder PostgreSQL's user can read it */
  constructor(
    private readonly faketime: FaketimeEnvironments,
    private readonly state: StateFolder,
    dataFolder: string,
  ) {
    this.folder = join(dataFolder, 'clocks');
    rmSync(this.folder, { recursive: true, force: true });
    mkdirSync(this.folder);
    chmodSync(this.folder, 0o755);
  }

  /** The variables for a process that is about to start. */
  environmentOf(process: Process): Record<string, string> {
    if (!hasShiftableClock(process)) return {};
    // A process of `evolve` loses its suffix while it runs.
    const name = process.name.replace(/\.next$/, '');
    this.write(name);
    const { postgres, service } = this.faketime;
    return {
      ...(process.kind === 'postgres' ? postgres : service),
      FAKETIME_TIMESTAMP_FILE: join(this.folder, name),
    };
  }

  /** Offsets add up, so that each fault can end on its own. */
  shift(name: string, byMs: number): void {
    this.offsetsMs.set(name, (this.offsetsMs.get(name) ?? 0) + byMs);
    this.write(name);
  }

  /** Waits until the process reports its new offset. @returns that report; undefined if there is none in time */
  confirm(process: Process): Promise<number | undefined> {
    const report = async (): Promise<{ offsetMs: number } | undefined> => {
      const offsetMs = await measureOffsetMs(this.state, process);
      const wantedMs = this.offsetsMs.get(process.name) ?? 0;
      return offsetMs !== undefined && Math.abs(offsetMs - wantedMs) < toleranceMs ? { offsetMs } : undefined;
    };
    // A paused server accepts a connection, and never responds.
    const found = Promise.race([
      waitFor(report, { timeoutMs: noticeMs, intervalMs: 100 }),
      delay(noticeMs, undefined, { ref: false }),
    ]);
    return found.then((one) => one?.offsetMs);
  }

  /** A reader sees the old file or the new one, never a part. */
  private write(name: string): void {
    const offsetMs = this.offsetsMs.get(name) ?? 0;
    const temporary = join(this.folder, `${name}.new`);
    writeFileSync(temporary, `${offsetMs < 0 ? '' : '+'}${offsetMs / 1_000}\n`);
    chmodSync(temporary, 0o644);
    renameSync(temporary, join(this.folder, name));
  }
}
