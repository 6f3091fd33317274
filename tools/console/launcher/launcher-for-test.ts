import { EventEmitter } from 'node:events';
import type { MessageToConsole, MessageToLauncher } from '#contract/console/launcher-messages.js';
import type { StageSwitch } from '#contract/console/live.js';

/** The launcher's end of the channel. */
export class LauncherForTest extends EventEmitter {
  connected = true;
  readonly received: MessageToLauncher[] = [];

  send(message: MessageToLauncher): boolean {
    this.received.push(message);
    return true;
  }

  report(state: StageSwitch['state']): void {
    const change: StageSwitch = { from: 4, to: 5, state, lines: [] };
    this.emit('message', { kind: 'stage-switch', change } satisfies MessageToConsole);
  }
}
