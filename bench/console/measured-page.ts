import path from 'node:path';
import type { Browser, CDPSession, Page } from 'playwright-core';

const script = path.join(import.meta.dirname, '../../tests/system/console/in-page/measure-page.js');

export interface PageCounters {
  readonly firstProcessAtMs: number;
  readonly frames: number;
  readonly dots: number;
  readonly stepsMs: readonly number[];
}

/** A tab that counts its frames, with access to the counters of the browser. */
export class MeasuredPage {
  private constructor(
    readonly page: Page,
    private readonly session: CDPSession,
  ) {}

  static async open(browser: Browser, url: string): Promise<MeasuredPage> {
    const context = await browser.newContext({ viewport: { width: 1280, height: 720 } });
    await context.addInitScript({ path: script });
    const page = await context.newPage();
    const session = await context.newCDPSession(page);
    await session.send('Performance.enable');
    await page.goto(url);
    return new MeasuredPage(page, session);
  }

  counters(): Promise<PageCounters> {
    return this.page.evaluate<PageCounters>('measured');
  }

  firstPaintMs(): Promise<number> {
    return this.page.evaluate<number>(
      `performance.getEntriesByName('first-contentful-paint')[0]?.startTime ?? NaN`,
    );
  }

  /** CPU time of the main thread since the start of the page. */
  async taskMs(): Promise<number> {
    return 1_000 * (await this.metric('TaskDuration'));
  }

  /** Memory in use, without garbage. */
  async heapBytes(): Promise<number> {
    await this.session.send('HeapProfiler.collectGarbage');
    return this.metric('JSHeapUsedSize');
  }

  close(): Promise<void> {
    return this.page.context().close();
  }

  private async metric(name: string): Promise<number> {
    const { metrics } = await this.session.send('Performance.getMetrics');
    return metrics.find((metric) => metric.name === name)?.value ?? NaN;
  }
}

/** CPU time of all tabs of a browser. */
export async function tabCpuSeconds(browser: Browser): Promise<number> {
  const session = await browser.newBrowserCDPSession();
  const { processInfo } = await session.send('SystemInfo.getProcessInfo');
  await session.detach();
  return processInfo.filter(({ type }) => type === 'renderer').reduce((sum, { cpuTime }) => sum + cpuTime, 0);
}
