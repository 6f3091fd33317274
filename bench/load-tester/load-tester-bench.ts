import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Progress } from '#bootstrap/shared/progress.mjs';
import type { LoadPlan } from '#load/load-plan.js';
import { errorCount } from '#load/load-result.js';
import { runLoad } from '#load/run-load.js';
import { requireWrk } from '../find-tools.js';
import { BareServer } from '../reads/bare-server-process.js';
import { renderWrkScript, runWrk } from '../reads/wrk.js';
import { describeMachine } from '../report/machine.js';
import {
  maxRateRatio,
  summarizeRate,
  type MaxRateRound,
  type LoadTesterResult,
  type RateFigures,
  type RateRound,
} from './load-tester-result.js';
import { reckonedQuantileMs } from './reckoned-latency.js';

export interface LoadTesterOptions {
  readonly rounds: number;
  readonly seconds: number;
  readonly rates?: readonly number[];
}

const defaultRates = [1_000, 10_000, 20_000];
const connections = 64;
const warmUpMs = 2_000;
const paths = ['/api/products/a', '/api/products/b'];
/** Size of the response to a read of one product. */
const body = JSON.stringify({ sku: 'a', name: 'x'.repeat(60), priceMinor: 100, available: 10 });
/** Rate above which a second process sends. */
const rateOfOneWorker = 25_000;

/** Measures the load tester, with a server that does no work, and in comparison with a load tester in C. */
export async function benchLoadTester(
  options: LoadTesterOptions,
  progress: Progress,
): Promise<LoadTesterResult> {
  const { rounds, seconds, rates = defaultRates } = options;
  const wrk = requireWrk();
  const machine = describeMachine({ wrk });
  const server = await BareServer.start(body);
  try {
    const bench = new LoadTesterBench(server.port, seconds, wrk);
    const repeat = async <Round>(title: string, measure: () => Promise<Round>): Promise<Round[]> => {
      const taken: Round[] = [];
      for (let round = 1; round <= rounds; round++)
        taken.push(await progress.step(`${title}, round ${round} of ${rounds}`, measure));
      return taken;
    };
    const highest = await repeat('highest rate', () => bench.highest());
    const figures: RateFigures[] = [];
    for (const rate of rates)
      figures.push(summarizeRate(rate, await repeat(`${rate} requests/s`, () => bench.atRate(rate))));
    return {
      machine,
      seconds,
      connections,
      highest: { rounds: highest, ratio: maxRateRatio(highest) },
      rates: figures,
    };
  } finally {
    server.close();
  }
}

class LoadTesterBench {
  constructor(
    private readonly port: number,
    private readonly seconds: number,
    private readonly wrk: string,
  ) {}

  async highest(): Promise<MaxRateRound> {
    const wrkPerSecond = await this.runWrk();
    const { rates } = await runLoad({ ...this.plan(), loop: { kind: 'closed', connections } });
    return { wrkPerSecond, loadPerSecond: rates.answered };
  }

  async atRate(rate: number): Promise<RateRound> {
    const workers = Math.min(availableParallelism(), Math.ceil(rate / rateOfOneWorker));
    const loop = { kind: 'open', shape: { kind: 'constant', rate }, connections: 1_024 } as const;
    const result = await runLoad({ ...this.plan(), loop, workers, keepLog: true });
    const { total, sendDelay, log } = result;
    return {
      sentShare: total.sent / total.due,
      sendDelayP99Ms: sendDelay.quantileUs(0.99) / 1000,
      errors: errorCount(total),
      p99Ms: total.latency.quantileUs(0.99) / 1000,
      reckonedP99Ms: reckonedQuantileMs(log, rate, (rate * warmUpMs) / 1000, 0.99),
    };
  }

  private plan(): Omit<LoadPlan, 'loop'> {
    return {
      host: '127.0.0.1',
      port: this.port,
      kinds: [{ name: 'get', weight: 1, method: 'GET', paths, expected: [200] }],
      durationMs: this.seconds * 1000,
      warmUpMs,
      timeoutMs: 10_000,
      seed: 1,
      clients: 1,
      workers: 1,
    };
  }

  private async runWrk(): Promise<number> {
    const folder = mkdtempSync(join(tmpdir(), 'tristate-wrk-'));
    try {
      const scriptPath = join(folder, 'paths.lua');
      writeFileSync(scriptPath, renderWrkScript(paths));
      const { requestsPerSecond } = await runWrk({
        program: this.wrk,
        port: this.port,
        scriptPath,
        connections,
        seconds: this.seconds,
      });
      return requestsPerSecond;
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  }
}
