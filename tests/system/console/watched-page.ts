import { createRequire } from 'node:module';
import path from 'node:path';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';

/** Scripts that look at the page. They are added by the browser, so that the page's own security policy stays. */
const scripts = [
  path.join(import.meta.dirname, 'in-page', 'look-at-page.js'),
  path.join(import.meta.dirname, 'in-page', 'look-at-topology.js'),
  path.join(import.meta.dirname, 'in-page', 'record-outcomes.js'),
  path.join(import.meta.dirname, 'in-page', 'measure-page.js'),
  createRequire(import.meta.url).resolve('axe-core/axe.min.js'),
];

interface Look {
  readonly hiddenWidth: number;
  readonly hiddenHeight: number;
  readonly overlaps: readonly string[];
  readonly latinTexts: readonly string[];
  /** Too small for a projector. */
  readonly smallTexts: readonly string[];
}

interface AxeResults {
  readonly violations: ReadonlyArray<{
    readonly id: string;
    readonly nodes: ReadonlyArray<{ readonly html: string; readonly failureSummary?: string }>;
  }>;
}

/** A browser's tab that records everything that its log, or a visitor, would call an error. */
export class WatchedPage {
  problems: string[] = [];

  private constructor(readonly page: Page) {
    page.on('console', (message) => {
      if (['error', 'warning'].includes(message.type())) this.problems.push(message.text());
    });
    page.on('pageerror', (error) => this.problems.push(String(error)));
    page.on('response', (response) => {
      if (response.status() >= 400) this.problems.push(`${response.status()} for ${response.url()}`);
    });
  }

  static async open(
    browser: Browser,
    url: string,
    options: BrowserContextOptions = {},
  ): Promise<WatchedPage> {
    const context = await browser.newContext({ viewport: { width: 1280, height: 720 }, ...options });
    for (const script of scripts) await context.addInitScript({ path: script });
    const watched = new WatchedPage(await context.newPage());
    await watched.page.goto(url);
    return watched;
  }

  /** The window that this page opens during `act`. */
  async openedWindow(act: () => Promise<void>): Promise<WatchedPage> {
    const [opened] = await Promise.all([this.page.waitForEvent('popup'), act()]);
    return new WatchedPage(opened);
  }

  /** Opens another screen of the same console, and forgets the problems of the former one. */
  async goTo(path: string): Promise<void> {
    this.problems = [];
    await this.page.goto(new URL(path, this.page.url()).href);
  }

  look(): Promise<Look> {
    return this.page.evaluate<Look>('lookAtPage()');
  }

  /** Describes each element of the Topology diagram that is off the screen, covered, too small or wrongly connected. */
  async flawsOfTopology(): Promise<string[]> {
    const { hiddenWidth, hiddenHeight, overlaps, smallTexts } = await this.look();
    const isPresented = (await this.page.locator('html[data-present]').count()) > 0;
    return [
      ...(hiddenWidth > 0 || hiddenHeight > 0
        ? [`${hiddenWidth} × ${hiddenHeight} px are off the screen`]
        : []),
      ...overlaps,
      ...(isPresented ? smallTexts : []),
      ...(await this.page.evaluate<string[]>('findFlawsOfTopology()')),
    ];
  }

  /** Violations of the rules of accessibility, with the elements. */
  async inaccessibleElements(): Promise<string[]> {
    const { violations } = await this.page.evaluate<AxeResults>(`axe.run({ resultTypes: ['violations'] })`);
    return violations.flatMap(({ id, nodes }) =>
      nodes.map(({ html, failureSummary = '' }) => `${id}: ${html} ${failureSummary}`),
    );
  }

  readonly close = (): Promise<void> => this.page.context().close();
}
