import type { Browser, Page } from 'playwright-core';
import { WatchedPage } from './watched-page.js';

const waitMs = 120_000;

/** A speaker who does what the notes say, and nothing else: turn the page, and press the buttons that they name. */
export class GivenTalk {
  private buttons: string[] = [];

  private constructor(
    private readonly speaker: WatchedPage,
    private readonly projector: WatchedPage,
  ) {}

  /** @param operatorUrl the address that the launcher prints */
  static begin(
    browser: Browser,
    operatorUrl: string,
    language: string,
    name = 'outcomes',
  ): Promise<GivenTalk> {
    return GivenTalk.open(browser, operatorUrl.replace('/#', `/talk?talk=${name}&lang=${language}#`));
  }

  /** @param url of the speaker's window */
  static async open(browser: Browser, url: string): Promise<GivenTalk> {
    const speaker = await WatchedPage.open(browser, url);
    const projector = await speaker.openedWindow(() => speaker.page.locator('.talk > p button').click());
    projector.page.setDefaultTimeout(waitMs);
    const talk = new GivenTalk(speaker, projector);
    await talk.readNotes();
    return talk;
  }

  /** The window on the projector. */
  get screen(): Page {
    return this.projector.page;
  }

  /**
   * Turns the page with a remote control.
   * @param isDone the work of its buttons was done before the talk
   * @param mayPlay the slide may still play a recording, which only the speaker's button leaves with one press
   */
  async next({ isDone = false, mayPlay = false } = {}): Promise<void> {
    const notes = this.speaker.page.locator('.notes');
    const [before = ''] = (await notes.innerText()).split('\n');
    if (mayPlay) await this.speaker.page.locator('.buttons .primary').click();
    else await this.screen.keyboard.press('PageDown');
    await notes.filter({ hasNotText: before }).waitFor();
    await this.readNotes();
    if (isDone) this.buttons = [];
  }

  /** Lets the remote control press the next button that the notes name. */
  async pressRemotely(): Promise<void> {
    const name = this.buttons.shift();
    if (name === undefined) throw new Error('the notes name no further button');
    await this.screen.getByRole('button', { name, disabled: false }).waitFor();
    await this.screen.keyboard.press('PageDown');
  }

  /** Goes to the end of an order's diagram with a remote control. @returns the sentence of each step that it shows */
  async visitEvents(): Promise<string[]> {
    const position = this.screen.locator('.told .position');
    const told: string[] = [];
    for (let at = await position.innerText(); !/^(\d+) \/ \1$/.test(at); at = await position.innerText()) {
      await this.screen.keyboard.press('PageDown');
      await position.filter({ hasNotText: new RegExp(`^${at}$`) }).waitFor();
      told.push(await this.screen.locator('.told').innerText());
    }
    return told;
  }

  /** Goes to the end of a lab's recording with a remote control. The page turns only from there. */
  async skipToVerdicts(): Promise<void> {
    await this.screen.keyboard.press('PageDown');
    await this.screen.locator('.verdicts p').first().waitFor();
  }

  async reloadSpeaker(): Promise<void> {
    await this.speaker.page.reload();
    await this.speaker.page.locator('.notes').waitFor();
  }

  /** Buttons of the notes that were not pressed, errors, and all that the audience or the speaker cannot read. */
  async flawsOfStep(): Promise<string[]> {
    const { hiddenWidth, hiddenHeight, overlaps, smallTexts } = await this.projector.look();
    const notes = (await this.speaker.page.locator('.notes').boundingBox())!;
    return [
      ...(notes.y + notes.height > this.speaker.page.viewportSize()!.height ? ['the notes overflow'] : []),
      ...this.buttons.map((name) => `not pressed: ${name}`),
      ...(hiddenWidth > 0 || hiddenHeight > 0
        ? [`${hiddenWidth} × ${hiddenHeight} px are off the screen`]
        : []),
      ...overlaps,
      ...smallTexts,
      ...this.speaker.problems.splice(0),
      ...this.projector.problems.splice(0),
    ];
  }

  /** In the speaker's window. */
  changeLanguage(): Promise<void> {
    return this.speaker.page.locator('.tools button[lang]').click();
  }

  pressKeyAsSpeaker(key: string): Promise<void> {
    return this.speaker.page.keyboard.press(key);
  }

  hasEnded(): Promise<boolean> {
    return this.speaker.page.locator('.buttons .primary').isDisabled();
  }

  close(): Promise<void> {
    return this.speaker.close();
  }

  private async readNotes(): Promise<void> {
    const { page } = this.speaker;
    const notes = await page.locator('.notes').innerText();
    this.buttons = [...notes.matchAll(/["“]([^"”]+)["”]/g)].map(([, name = '']) => name);
    // An audience sees the screen before the speaker presses anything.
    await this.screen.locator('main h1').waitFor({ state: 'attached' });
    await this.projector.look();
  }
}
