import type { SharedProgress } from '#bootstrap/shared/progress.mjs';
import { recoverOptions } from '../evolve/restore-state.js';
import { LocalConsole, type ConsoleOptions } from './local-console.js';
import type { LocalShopOptions, StartedShop } from './local-shop.js';
import { OwnRun } from './own-run.js';
import { refuseUnfinishedRestore, reportInterruptedRestore } from '../state/restore-note.js';
import { findLiveRun } from '../state/run-record.js';
import { endShopUser } from '../state/shop-lock.js';
import { shopValues } from '../servers/shop-values.js';
import { StageChange } from './stage-change.js';
import { openStateFolder, type StateFolder } from '../state/state-folder.js';
import { SwitchableShop } from './switchable-shop.js';

export interface LauncherOptions extends Omit<LocalShopOptions, 'run'> {
  readonly progress: SharedProgress;
  /** Undefined: no console. */
  readonly console: ConsoleOptions | undefined;
}

export interface StartedLauncher extends StartedShop {
  /** Address of the console that opens an operator session once. */
  readonly consoleAddress: string | undefined;
}

/** Runs a shop on this machine, and beside it a console, whose operators can change the stage. */
export class Launcher {
  readonly state: StateFolder;
  private readonly run: OwnRun;
  private readonly shop: SwitchableShop;
  private readonly console: LocalConsole | undefined;
  /** The change of the stage in progress. */
  private change: StageChange | undefined;
  private ending: Promise<void> | undefined;

  constructor(private readonly options: LauncherOptions) {
    const { port, stateFolder, progress, console: consoleOptions } = options;
    const { values } = shopValues(recoverOptions(options, stateFolder).options);
    this.state = openStateFolder(stateFolder);
    this.run = new OwnRun(this.state, { stage: values.stage.number, url: `http://localhost:${port}` });
    this.shop = new SwitchableShop({ ...options, run: this.run });
    if (consoleOptions === undefined || !values.console.enabled) return;
    this.console = new LocalConsole({
      ...consoleOptions,
      state: this.state,
      run: this.run,
      progress,
      shopPort: port,
      onMessage: ({ stage }) => void this.switchStage(stage),
      // After a restart, the console has no record of the change.
      onStart: () => {
        this.change?.publish();
        this.publishActions();
      },
    });
  }

  /** Resolves when the state folder is gone for good. */
  get folderLost(): Promise<void> {
    return this.run.folderLost;
  }

  /** Starts console and shop at the same time. After an error, it ends both and throws. */
  async start(): Promise<StartedLauncher> {
    try {
      refuseUnfinishedRestore(this.state);
      // `claim` stops the processes of a crashed launcher, which may still serve traffic, so first check that the new
      // shop can start. If another launcher is running, the check is unnecessary, because `claim` fails.
      if (findLiveRun(this.state) === undefined) await this.shop.check();
      await this.run.claim((text) => this.options.progress.line(text));
      // A restore writes its note, and then stops the launcher that has the claim. So either of the two sees the other.
      refuseUnfinishedRestore(this.state);
      reportInterruptedRestore(this.state, (text) => this.options.progress.line(text));
      const consoleUrl = await this.console?.choosePort();
      const [started] = await Promise.all([this.shop.start(consoleUrl), this.console?.start()]);
      this.publishActions();
      return { ...started, consoleAddress: await this.console?.newAddress() };
    } catch (error) {
      await this.stop();
      throw error;
    }
  }

  /** The console ends last, so that its pages show the end of the shop. */
  stop(): Promise<void> {
    this.ending ??= this.stopParts();
    return this.ending;
  }

  /** Kills all processes at once. */
  kill(): void {
    this.shop.kill();
    this.console?.kill();
  }

  private async stopParts(): Promise<void> {
    // Without its claim, the state folder belongs to the shop of another launcher.
    if (this.run.isClaimed) await endShopUser(this.state);
    await this.console?.restoreShop();
    await this.shop.stop();
    await this.console?.stop();
    this.run.release();
  }

  private publishActions(): void {
    this.console?.send({ kind: 'actions', actions: this.run.actions });
  }

  private async switchStage(to: number): Promise<void> {
    if (this.change !== undefined || this.ending !== undefined) return;
    const change = new StageChange({
      from: this.shop.stage,
      to,
      progress: this.options.progress,
      publish: (state) => this.console?.send({ kind: 'stage-switch', change: state }),
    });
    this.change = change;
    const isReady = await this.shop.switchTo(to, (state) => change.enter(state));
    this.change = undefined;
    this.publishActions();
    change.enter(isReady ? 'ready' : 'failed');
  }
}
