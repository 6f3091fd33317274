import type { StageSwitch } from '#contract/console/live.js';
import { Failure } from '#client/failure.js';
import { LocalShop, type LocalShopOptions, type StartedShop } from './local-shop.js';
import type { OwnRun } from './own-run.js';
import { lockShop } from '../state/shop-lock.js';
import { atOtherStage } from '../servers/shop-values.js';

export interface SwitchableShopOptions extends LocalShopOptions {
  readonly run: OwnRun;
}

/** A shop that can change its stage. Its port and its state folder stay. */
export class SwitchableShop {
  /** The shop that was ready last. */
  private ready: LocalShop;
  private readonly firstOptions: LocalShopOptions;
  /**
   * Maps each stage that has run in this launcher to its options. When the shop returns to such a stage, it gets the
   * same values again, including the values that `evolve` has chosen.
   */
  private readonly optionsByStage = new Map<number, LocalShopOptions>();
  private shop: LocalShop;
  private consoleUrl: string | undefined;
  private isStarted = false;
  private isEnding = false;

  constructor(private readonly options: SwitchableShopOptions) {
    this.shop = new LocalShop(options);
    this.ready = this.shop;
    this.firstOptions = this.shop.options;
    this.optionsByStage.set(this.stage, this.firstOptions);
  }

  get stage(): number {
    return this.ready.stage;
  }

  /** Changes nothing. @throws Failure if the shop cannot start */
  check(): Promise<void> {
    return this.shop.check();
  }

  async start(consoleUrl: string | undefined): Promise<StartedShop> {
    this.consoleUrl = consoleUrl;
    const started = await this.shop.start(consoleUrl);
    this.isStarted = true;
    return started;
  }

  stop(): Promise<void> {
    this.isEnding = true;
    return this.shop.stop();
  }

  kill(): void {
    this.shop.kill();
  }

  /**
   * Replaces the shop by one of another stage. If that one does not start, the former one starts again.
   * @returns whether the new stage runs
   */
  async switchTo(stage: number, enter: (state: StageSwitch['state']) => void): Promise<boolean> {
    const { progress } = this.options;
    let unlock = (): void => undefined;
    try {
      if (!this.isStarted) throw new Failure('The shop is still starting.');
      if (this.shop.isEvolving) throw new Failure('The shop is evolving.');
      unlock = lockShop(this.shop.state, `change to stage ${stage}`);
      this.optionsByStage.set(this.stage, this.ready.currentOptions);
      const next = this.newShop(stage);
      await next.check();
      enter('stopping');
      await progress.step(`stop stage ${this.stage}`, () => this.shop.stop());
      enter('starting');
      await this.replaceShop(next, stage);
      this.ready = next;
      return true;
    } catch (error) {
      if (this.isEnding) return false;
      progress.line(`! Stage ${stage} did not start: ${messageOf(error)}`);
      if (this.shop.hasStopped) await this.startFormer();
      return false;
    } finally {
      unlock();
    }
  }

  private async startFormer(): Promise<void> {
    const { progress, run } = this.options;
    progress.line(`  stage ${this.stage} starts again`);
    try {
      await this.replaceShop(this.newShop(this.stage), this.stage);
      this.ready = this.shop;
    } catch (error) {
      if (this.isEnding) return;
      progress.line(`! Stage ${this.stage} did not start again: ${messageOf(error)}`);
      run.update({ phase: 'stopped' });
    }
  }

  private async replaceShop(next: LocalShop, stage: number): Promise<void> {
    if (this.isEnding) throw new Failure('The launcher ends.');
    this.shop = next;
    const { url, stageName } = await next.start(this.consoleUrl);
    this.options.progress.line(`✓ stage ${stage} (${stageName}) is ready at ${url}`);
  }

  /**
   * Creates the shop of a stage. A stage that has not run in this launcher yet inherits the user's values from the
   * nearest lower stage that has run.
   */
  private newShop(stage: number): LocalShop {
    const nearest = Math.max(...[...this.optionsByStage.keys()].filter((known) => known <= stage));
    const options = this.optionsByStage.get(nearest) ?? this.firstOptions;
    return new LocalShop(nearest === stage ? options : atOtherStage(options, stage));
  }
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
