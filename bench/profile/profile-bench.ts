import { existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Progress } from '#bootstrap/shared/progress.mjs';
import { Failure } from '#client/failure.js';
import { waitFor } from '#client/wait-for.js';
import { requirePgbench } from '../find-tools.js';
import type { OrderCase } from '../limit/order-script.js';
import { coordinatedStage, warmUpClients } from '../order/order-bench.js';
import { OrderMeasure } from '../order/order-measure.js';
import type { TimeOptions } from '../order/order-options.js';
import { partOf, type CpuSeconds } from '../shop/cpu-time.js';
import { withShop } from '../shop/with-shop.js';
import { describeMachine, type Machine } from '../report/machine.js';
import { cpuProfileSchema, type CpuProfile } from './cpu-profile.js';
import { profileEnding, startFile, stopFile } from './profile-files.js';
import { SourceFiles } from './source-files.js';
import { summarizeProfiles, type ProfileSummary } from './summarize-profile.js';

export interface ProfileResult {
  readonly machine: Machine;
  readonly case: OrderCase;
  readonly clients: number;
  readonly seconds: number;
  readonly orders: number;
  readonly ordersPerSecond: number;
  /** CPU time of every process during the profile, from the kernel. */
  readonly cpuSeconds: CpuSeconds;
  /** By service, as the sum of its instances. */
  readonly services: Readonly<Record<string, ProfileSummary>>;
}

const name = 'saga';
const clients = warmUpClients;
const writeTimeoutMs = 30_000;
const agentUrl = pathToFileURL(join(import.meta.dirname, 'agent.js'));

/**
 * Profiles the services while orders are placed. The profiler costs time, so the rate is lower than in the
 * benchmark.
 */
export async function profileOrders(
  { warmUp: warmUpSeconds, seconds }: TimeOptions,
  progress: Progress,
): Promise<ProfileResult> {
  const pgbench = requirePgbench();
  const machine = describeMachine({});
  const folder = mkdtempSync(join(tmpdir(), 'tristate-profile-'));
  let result: ProfileResult | undefined;
  try {
    const agent = `${agentUrl.href}?folder=${encodeURIComponent(folder)}`;
    await withShop({ stage: coordinatedStage, progress, nodeOptions: `--import=${agent}` }, async (shop) => {
      const measure = await OrderMeasure.prepare(shop, pgbench);
      try {
        await progress.step('warm-up', () => measure.placeOrders(name, clients, warmUpSeconds));
        writeFileSync(join(folder, startFile), '');
        const measured = await progress.step('profile', () => measure.placeOrders(name, clients, seconds));
        writeFileSync(join(folder, stopFile), '');
        const names = shop.processes.filter(({ kind }) => kind === 'service').map((process) => process.name);
        const profiles = await readProfiles(folder, names);
        const { perSecond: ordersPerSecond, statuses, cpuSeconds } = measured;
        const orders = Object.values(statuses).reduce((sum, count) => sum + count, 0);
        const services = summarizeServices(profiles);
        result = { machine, case: name, clients, seconds, orders, ordersPerSecond, cpuSeconds, services };
      } finally {
        measure.close();
      }
    });
  } finally {
    progress.line(`The profiles themselves, for a browser's developer tools, are in ${folder}`);
  }
  if (result === undefined) throw new Error('the profile was not taken');
  return result;
}

async function readProfiles(folder: string, names: readonly string[]): Promise<Map<string, CpuProfile>> {
  const pathOf = (name: string): string => join(folder, `${name}${profileEnding}`);
  const missing = (): string[] => names.filter((name) => !existsSync(pathOf(name)));
  if (!(await waitFor(() => missing().length === 0, { timeoutMs: writeTimeoutMs }))) {
    throw new Failure(`No profile came from ${missing().join(', ')}.`);
  }
  return new Map(
    names.map((name) => [name, cpuProfileSchema.parse(JSON.parse(readFileSync(pathOf(name), 'utf8')))]),
  );
}

function summarizeServices(profiles: ReadonlyMap<string, CpuProfile>): Record<string, ProfileSummary> {
  const sources = new SourceFiles();
  const services = [...new Set([...profiles.keys()].map(partOf))];
  return Object.fromEntries(
    services.map((service) => {
      const copies = [...profiles].filter(([name]) => partOf(name) === service).map(([, profile]) => profile);
      return [service, summarizeProfiles(copies, (frame) => sources.fileOf(frame))];
    }),
  );
}
