import type {
  LauncherActions,
  MessageToConsole,
  MessageToLauncher,
} from '#contract/console/launcher-messages.js';
import type { StageSwitch } from '#contract/console/live.js';
import { ConsoleProblem } from '../http/console-problem.js';

/** The part of `process` that a parent process connects. */
export interface ParentChannel {
  readonly connected?: boolean;
  send?(message: MessageToLauncher): boolean;
  on(event: 'message', listener: (message: MessageToConsole) => void): unknown;
  on(event: 'disconnect', listener: () => void): unknown;
}

/** Channel to the launcher of a local shop. In containers there is none, and it closes if the launcher ends. */
export class LauncherChannel {
  /** Undefined without a launcher, and while no shop is ready. */
  actions: LauncherActions | undefined;
  private change: StageSwitch | undefined;

  constructor(
    private readonly parent: ParentChannel,
    private readonly onChange: (change: StageSwitch) => void,
  ) {
    parent.on('message', (message) => {
      if (message.kind === 'actions') this.actions = message.actions;
      else this.update(message.change);
    });
    parent.on('disconnect', () => {
      this.actions = undefined;
      if (this.change !== undefined && this.isChanging) this.update({ ...this.change, state: 'failed' });
    });
  }

  /** Whether a change of the stage is in progress. */
  get isChanging(): boolean {
    return this.change?.state === 'stopping' || this.change?.state === 'starting';
  }

  /** @throws ConsoleProblem without a launcher, and while the stage changes */
  switchStage(from: number | undefined, to: number): StageSwitch {
    if (this.parent.connected !== true)
      throw new ConsoleProblem(
        'not-here',
        'Only the launcher of a shop on this machine can change the stage',
      );
    if (this.isChanging) throw new ConsoleProblem('switch-in-progress');
    this.parent.send?.({ kind: 'switch-stage', stage: to });
    const change = { from, to, state: 'stopping', lines: [] } as const;
    // At once, so that a second request is rejected.
    this.update(change);
    return change;
  }

  private update(change: StageSwitch): void {
    this.change = change;
    this.onChange(change);
  }
}
