import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { z } from 'zod';
import type { Progress } from '#bootstrap/progress.mjs';
import { Failure } from '#client/failure.js';
import { repositoryRoot } from '#launcher/repository.js';
import { withStartedShop } from '../idle/started-shop.js';
import { describeMachine, type Machine } from '../report/machine.js';

export interface ReleaseRound {
  readonly startSeconds: number;
  /** Duration of an experiment, without that of its load. */
  readonly overheadSeconds: number;
  /** Orders per second in a closed loop. */
  readonly throughput: number;
  /** Orders per second that were confirmed in time, at four times that throughput. */
  readonly goodput: number;
}

export interface ReleaseResult {
  readonly machine: Machine;
  readonly release: string;
  readonly rounds: readonly Readonly<Record<'former' | 'current', ReleaseRound>>[];
}

const experiment = { file: join(repositoryRoot, 'bench/release/one-trial.yaml'), loadSeconds: 10 } as const;

const orders = z.object({ order: z.object({ goodputPerSecond: z.number() }) });
const labSchema = z.object({ capacity: orders, with: orders });

/** Measures this checkout and the build of an earlier release alternately. They take turns at being first. */
export async function benchRelease(
  { release, folder, rounds }: { readonly release: string; readonly folder: string; readonly rounds: number },
  progress: Progress,
): Promise<ReleaseResult> {
  const machine = describeMachine({});
  const measured: ReleaseResult['rounds'][number][] = [];
  for (let round = 1; round <= rounds; round++) {
    const measure = (name: string, root: string): Promise<ReleaseRound> => {
      progress.line(`${name}, round ${round} of ${rounds}`);
      return measureRound(root, folder, progress);
    };
    const former = (): Promise<ReleaseRound> => measure(release, folder);
    const current = (): Promise<ReleaseRound> => measure('this checkout', repositoryRoot);
    measured.push(
      round % 2 === 1
        ? { former: await former(), current: await current() }
        : { current: await current(), former: await former() },
    );
  }
  return { machine, release, rounds: measured };
}

/** The release's own overload lab loads both shops, so that both are judged by the same meaning of capacity. */
async function measureRound(root: string, releaseRoot: string, progress: Progress): Promise<ReleaseRound> {
  const overheadSeconds = await progress.step('experiment', async () => {
    const beganAtMs = performance.now();
    const line = [join(root, 'bootstrap/tristate.mjs'), 'run', experiment.file];
    await promisify(execFile)(process.execPath, line);
    return (performance.now() - beganAtMs) / 1_000 - experiment.loadSeconds;
  });
  return withStartedShop(
    progress,
    async (shop) => {
      const output = await progress.step('overload', () => shop.command('lab', 'base', '--json'));
      const lab = labSchema.safeParse(output.startsWith('{') ? JSON.parse(output) : undefined).data;
      if (lab === undefined) throw new Failure(`The overload lab has failed:\n${output}`);
      return {
        startSeconds: shop.startSeconds,
        overheadSeconds,
        throughput: lab.capacity.order.goodputPerSecond,
        goodput: lab.with.order.goodputPerSecond,
      };
    },
    { shop: root, commands: releaseRoot },
  );
}
