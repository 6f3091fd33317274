import type { ProcessReport } from '#contract/console/availability.js';
import type { NodeState } from '#contract/console/pulse.js';
import type { Observation } from './observed-process.js';

/** Two and a half seconds: long enough to collect a few failures, and short enough to end soon after them. */
const maxFrames = 5;

/** A busy machine causes shorter silences, which a customer hardly notices. */
const minSilenceMs = 2_000;

export function lastingStateOf({ state, silentMs }: Observation): NodeState {
  return state === 'silent' && silentMs < minSilenceMs ? 'responding' : state;
}

/** Keeps the pulses of the latest frames, so that a report shows which failures are recent. */
export class EarlierPulses {
  private frames: (readonly Observation[])[] = [];

  add(processes: readonly Observation[]): ProcessReport[] {
    const [oldest = []] = this.frames;
    this.frames = [...this.frames, processes].slice(-maxFrames);
    return processes.map((process) => ({
      name: process.name,
      service: process.service,
      state: lastingStateOf(process),
      pulse: process.now?.pulse,
      earlier: oldest.find(({ name }) => name === process.name)?.now?.pulse,
    }));
  }

  /** Begins anew after a time without viewers. */
  forget(): void {
    this.frames = [];
  }
}
