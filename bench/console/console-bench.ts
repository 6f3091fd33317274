import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Browser } from 'playwright-core';
import { z } from 'zod';
import type { Progress } from '#bootstrap/shared/progress.mjs';
import { findBrowser } from '#bootstrap/install/system-parts.mjs';
import { ControlClient } from '#client/control-client.js';
import { CustomerSession } from '#client/customer-session.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import { repositoryRoot } from '#launcher/repository.js';
import { writeRecording } from '#console/page/theatre/recording.js';
import { startBrowser } from '../../tests/system/console/browser.js';
import { startConsole, type RunningConsole } from '../../tests/system/console/running-console.js';
import { describeMachine } from '../report/machine.js';
import { median } from '#load/median.js';
import type { BenchShop } from '../shop/bench-shop.js';
import { readCpuSeconds } from '../shop/cpu-time.js';
import { withShop } from '../shop/with-shop.js';
import type { ConsoleFigure, ConsoleResult } from './console-result.js';
import { followConsole } from './follow-console.js';
import { lengthenOrder } from './large-order.js';
import { MeasuredPage, tabCpuSeconds } from './measured-page.js';

export interface ConsoleBenchOptions {
  readonly rounds: number;
  readonly seconds: number;
  readonly heapMinutes: number;
  readonly rate: number;
  readonly quick?: true;
}

const loadSchema = z.object({ latency: z.object({ p99Ms: z.number() }) });
const usualEvents = 60;
const maxEvents = 2_048;
const scrollMs = 3_000;
/** Killed for the time from a click to its effect. The shop works without it. */
const victim = 'account-2';
/** After it, the picture shows as many requests as later. */
const warmUpMs = 4_000;
const afterStartMs = 20_000;

/** Measures the console beside a shop of its own. */
export async function benchConsole(options: ConsoleBenchOptions, progress: Progress): Promise<ConsoleResult> {
  const { rounds, seconds, heapMinutes } = options;
  const machine = describeMachine({ chromium: findBrowser() ?? 'chromium' });
  const figures: ConsoleFigure[] = [];
  await withShop({ stage: 10, progress }, async (shop) => {
    const console = await startConsole({
      url: `http://localhost:${shop.port}`,
      adminToken: shop.adminToken,
      stateFolder: shop.shop.state.path,
    });
    const browser = await startBrowser();
    try {
      const bench = new ConsoleBench(shop, console, browser, options);
      for (const [title, measure] of bench.measures()) figures.push(...(await progress.step(title, measure)));
    } finally {
      await browser.close();
      await console.stop();
    }
  });
  return { machine, rounds, seconds, heapMinutes, figures };
}

type Measure = [title: string, measure: () => Promise<ConsoleFigure[]>];

class ConsoleBench {
  private readonly startedAtMs = performance.now();

  constructor(
    private readonly shop: BenchShop,
    private readonly console: RunningConsole,
    private readonly browser: Browser,
    private readonly options: ConsoleBenchOptions,
  ) {}

  measures(): readonly Measure[] {
    const short: Measure[] = [
      ['start of the page', () => this.start()],
      ['steps of the theatre', () => this.steps()],
      ['CPU time without traffic', () => this.idle()],
      ['dots of the topology', () => this.dots()],
      ['effect of a click', () => this.click()],
    ];
    if (this.options.quick) return short;
    return [
      ...short,
      ['latency of the shop', () => this.latency()],
      ['memory of a page', () => this.memory()],
    ];
  }

  private async idle(): Promise<ConsoleFigure[]> {
    // After its start the console reads which labs there are. Then V8 collects the garbage.
    await delay(Math.max(0, this.startedAtMs + afterStartMs - performance.now()));
    const noViewer = await this.consoleCpu();
    const page = await this.open('/topology?traffic=off');
    await delay(warmUpMs);
    const [oneViewer, visible] = await Promise.all([this.consoleCpu(), this.tabCpu()]);
    await page.page.evaluate('hide()');
    await delay(warmUpMs);
    const hidden = await this.tabCpu();
    await page.close();
    return [
      { name: 'CPU of the console, no viewer', unit: '% of a core', value: noViewer, bound: { max: 0.3 } },
      { name: 'CPU of the console, one viewer', unit: '% of a core', value: oneViewer, bound: { max: 3 } },
      { name: 'CPU of a tab without traffic', unit: '% of a core', value: visible, bound: { max: 2 } },
      { name: 'CPU of a hidden tab', unit: '% of a core', value: hidden, bound: { max: 0.1 } },
    ];
  }

  private async start(): Promise<ConsoleFigure[]> {
    const paints: number[] = [];
    const frames: number[] = [];
    await this.repeat(async () => {
      const page = await this.open('/topology?traffic=off');
      await page.page.locator('[data-node]').first().waitFor();
      paints.push(await page.firstPaintMs());
      frames.push((await page.counters()).firstProcessAtMs);
      await page.close();
    });
    return [
      { name: 'first contentful paint', unit: 'ms', value: median(paints), bound: { max: 800 } },
      { name: 'first state of the shop', unit: 'ms', value: median(frames), bound: { max: 1_500 } },
    ];
  }

  private async dots(): Promise<ConsoleFigure[]> {
    const { rate, seconds } = this.options;
    const page = await this.open('/topology?traffic=off');
    const load = this.readProducts(rate, warmUpMs + seconds * 1_000);
    await delay(warmUpMs);
    const [before, beforeMs] = [await page.counters(), await page.taskMs()];
    await delay(seconds * 1_000);
    const [after, afterMs] = [await page.counters(), await page.taskMs()];
    await load;
    await page.close();
    const frames = after.frames - before.frames;
    const dots = Math.round((after.dots - before.dots) / frames);
    return [
      { name: `frames with ${dots} dots`, unit: '/s', value: frames / seconds, bound: { min: 23 } },
      {
        name: `CPU time of a frame with ${dots} dots`,
        unit: 'ms',
        value: (afterMs - beforeMs) / frames,
        bound: { max: 10 },
      },
    ];
  }

  private async steps(): Promise<ConsoleFigure[]> {
    const [usual, largest] = [await this.openOrder(usualEvents), await this.openOrder(maxEvents)];
    const [usualMs, largestMs] = [await this.stepMs(usual), await this.stepMs(largest)];
    const scrolled = await largest.page.evaluate<number>(`scroll(${scrollMs})`);
    await Promise.all([usual.close(), largest.close()]);
    return [
      { name: `one step, ${usualEvents} events`, unit: 'ms', value: usualMs, bound: { max: 50 } },
      { name: `one step, ${maxEvents} events`, unit: 'ms', value: largestMs, bound: { max: 100 } },
      { name: `frames while ${maxEvents} events scroll`, unit: '/s', value: scrolled, bound: { min: 20 } },
    ];
  }

  private async click(): Promise<ConsoleFigure[]> {
    const { hash } = new URL(await this.console.operatorUrl());
    const page = await this.open(`/topology?traffic=off&lang=en${hash}`);
    const node = page.page.locator(`[data-node=${victim}]`);
    await node.click();
    const times: number[] = [];
    await this.repeat(async () => {
      await node.and(page.page.locator('[data-state=responding]')).waitFor();
      const startedAtMs = performance.now();
      await page.page.getByRole('button', { name: 'Kill', exact: true }).click();
      await node.and(page.page.locator(':not([data-state=responding])')).waitFor();
      times.push(performance.now() - startedAtMs);
    });
    await page.close();
    return [
      { name: 'from a click on Kill to its effect', unit: 'ms', value: median(times), bound: { max: 1_000 } },
    ];
  }

  /** A viewer on another machine costs the shop only what the console asks for. A browser here also takes the cores. */
  private async latency(): Promise<ConsoleFigure[]> {
    const elsewhere: number[] = [];
    const here: number[] = [];
    await this.repeat(async () => {
      const alone = await this.load(200, this.options.seconds);
      const stopFollowing = await followConsole(this.console.url);
      elsewhere.push((await this.load(200, this.options.seconds)) / alone);
      await stopFollowing();
      const page = await this.open('/topology?traffic=off');
      here.push((await this.load(200, this.options.seconds)) / alone);
      await page.close();
    });
    const name = (viewer: string): string => `p99 at 200 requests/s, with / without ${viewer}`;
    return [
      { name: name('a viewer elsewhere'), unit: '', value: median(elsewhere), bound: { max: 1.1 } },
      { name: name('a browser on these cores'), unit: '', value: median(here), bound: { max: 1.1 } },
    ];
  }

  private async memory(): Promise<ConsoleFigure[]> {
    const { heapMinutes, rate } = this.options;
    const page = await this.open('/topology?traffic=off');
    await this.load(rate, 30);
    const before = await page.heapBytes();
    for (let minute = 0; minute < heapMinutes; minute += 1) await this.load(rate, 60);
    const grownBytes = (await page.heapBytes()) - before;
    await page.close();
    return [
      {
        name: `growth of the memory in ${heapMinutes} min`,
        unit: 'MB',
        value: grownBytes / 1e6,
        bound: { max: 20 },
      },
    ];
  }

  private async repeat(measure: () => Promise<void>): Promise<void> {
    for (let round = 0; round < this.options.rounds; round += 1) await measure();
  }

  private open(path: string): Promise<MeasuredPage> {
    return MeasuredPage.open(this.browser, this.console.url + path);
  }

  /** In percent of a core. */
  private async consoleCpu(): Promise<number> {
    const read = (): number => readCpuSeconds([{ name: 'console', pid: this.console.pid }])['console'] ?? NaN;
    return this.share(() => Promise.resolve(read()));
  }

  private tabCpu(): Promise<number> {
    return this.share(() => tabCpuSeconds(this.browser));
  }

  private async share(readSeconds: () => Promise<number>): Promise<number> {
    const { seconds } = this.options;
    const before = await readSeconds();
    await delay(seconds * 1_000);
    return (100 * ((await readSeconds()) - before)) / seconds;
  }

  /** A real order, repeated until it has so many events, opened from its address. */
  private async openOrder(length: number): Promise<MeasuredPage> {
    const frontDoor = new FrontDoorClient(`http://localhost:${this.shop.port}`);
    const customer = await CustomerSession.open(frontDoor);
    const { id = '' } = await customer.placeOrder(
      { items: [{ sku: 'MUG-BLU-1', quantity: 1 }], protocol: '2pc' },
      { wait: true },
    );
    const { events } = await new ControlClient(frontDoor, this.shop.adminToken).transaction(id);
    const order = { gid: id, protocol: '2pc', outcome: 'committed', waitedMs: undefined } as const;
    const written = await writeRecording({ ...order, events: lengthenOrder(events, length) });
    const page = await this.open(`/orders#events=${written}`);
    await page.page.locator('.theatre').waitFor();
    return page;
  }

  private async stepMs(opened: MeasuredPage): Promise<number> {
    for (let step = 0; step < 2 * this.options.rounds; step += 1) {
      await opened.page.keyboard.press('ArrowRight');
      await opened.page.evaluate('nextFrame()');
    }
    return median((await opened.counters()).stepsMs);
  }

  /** Unlike the load tester, this opens no accounts first. So the rate holds from the start. */
  private async readProducts(rate: number, forMs: number): Promise<void> {
    const url = `http://127.0.0.1:${this.shop.port}/api/products/MUG-BLU-1`;
    const reads = Array.from({ length: (rate * forMs) / 1_000 }, async (_, index) => {
      await delay((1_000 * index) / rate);
      await (await fetch(url)).arrayBuffer();
    });
    await Promise.all(reads);
  }

  /** @returns p99 in ms */
  private async load(rate: number, seconds: number): Promise<number> {
    const words = ['load', '--state', this.shop.shop.state.path, '--json'];
    const plan = ['--rate', `${rate}`, '--duration', `${seconds}`];
    const program = join(repositoryRoot, 'bootstrap/tristate.mjs');
    const output = await new Promise<string>((resolve, reject) =>
      execFile(process.execPath, [program, ...words, ...plan], { maxBuffer: 64e6 }, (_, stdout, stderr) => {
        // The exit code is 1 if any request failed, too.
        if (stdout === '') reject(new Error(`tristate load failed: ${stderr}`));
        else resolve(stdout);
      }),
    );
    return loadSchema.parse(JSON.parse(output)).latency.p99Ms;
  }
}
