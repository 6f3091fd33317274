import { Failure } from '#client/failure.js';
import type { LauncherActs } from '#contract/console/launcher-messages.js';
import { endLeftOvers } from './left-overs.js';
import {
  claimRun,
  findLiveRun,
  ownProcessId,
  readRunRecord,
  removeRunRecord,
  writeRunRecord,
  type RunRecord,
} from './run-record.js';
import { stateArgument, type StateFolder } from './state-folder.js';

/** Record of this launcher in run.json, from the claim of the state folder to the end of its last process. */
export class OwnRun {
  private record: RunRecord;
  isClaimed = false;

  constructor(
    private readonly state: StateFolder,
    shop: Pick<RunRecord, 'stage' | 'url'>,
  ) {
    this.record = { launcher: ownProcessId(), phase: 'starting', ...shop, processes: [] };
  }

  /** Undefined while no shop is ready. */
  get acts(): LauncherActs | undefined {
    const { acts, processes } = this.record;
    return acts && { port: acts.port, hasNetworkFaults: processes.some(({ kind }) => kind === 'tcp-proxy') };
  }

  /** Ends the processes of a crashed launcher first. @throws Failure if another launcher runs */
  async claim(onLine: (text: string) => void): Promise<void> {
    if (this.isClaimed) return;
    this.refuseWhenRunning();
    if (readRunRecord(this.state)) {
      const ended = await endLeftOvers(this.state);
      onLine(`! An earlier run was interrupted. Ended its ${ended} remaining processes`);
    }
    if (!claimRun(this.state, this.record)) this.refuseWhenRunning();
    this.isClaimed = true;
  }

  update(change: Partial<RunRecord>): void {
    this.record = { ...this.record, ...change };
    if (this.isClaimed) writeRunRecord(this.state, this.record);
  }

  release(): void {
    if (this.isClaimed) removeRunRecord(this.state);
    this.isClaimed = false;
  }

  private refuseWhenRunning(): void {
    const run = findLiveRun(this.state);
    if (!run) return;
    const { phase, stage, url, launcher } = run;
    const how = phase === 'ready' ? `runs at ${url}` : `is ${phase} at ${url}`;
    throw new Failure(
      `A shop (stage ${stage}, pid ${launcher.pid}) ${how} with the state folder ${this.state.path}.\n` +
        `Stop it with \`npx tristate down${stateArgument(this.state.path)}\`, or start another with --state and --port.`,
    );
  }
}
