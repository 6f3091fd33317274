import type { SharedProgress } from '#bootstrap/shared/progress.mjs';
import type { StageSwitch } from '#contract/console/live.js';

interface StageChangeParts {
  readonly from: number;
  readonly to: number;
  readonly progress: SharedProgress;
  readonly publish: (change: StageSwitch) => void;
}

/** A change of the stage, as the console shows it: its state, and the lines of the launcher. */
export class StageChange {
  private state: StageSwitch['state'] = 'stopping';
  private readonly lines: string[] = [];
  private readonly endListening: () => void;

  constructor(private readonly parts: StageChangeParts) {
    this.endListening = parts.progress.listen((line) => {
      this.lines.push(line);
      this.publish();
    });
    this.publish();
  }

  enter(state: StageSwitch['state']): void {
    this.state = state;
    if (state === 'ready' || state === 'failed') this.endListening();
    this.publish();
  }

  publish(): void {
    const { from, to } = this.parts;
    this.parts.publish({ from, to, state: this.state, lines: this.lines });
  }
}
