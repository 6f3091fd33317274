import type { Progress } from '#bootstrap/shared/progress.mjs';
import { repositoryRoot } from '#launcher/repository.js';
import { buildFormerRelease } from '../../tests/all/cluster/former-release.js';
import type { Machine } from '../report/machine.js';

/** An earlier release, and this checkout. */
export type Version = 'former' | 'current';
export type OfVersions<Value> = Readonly<Record<Version, Value>>;

/** The result of a benchmark that compares this checkout with an earlier release. */
export interface Comparison<Figure> {
  readonly machine: Machine;
  readonly release: string;
  readonly rounds: readonly OfVersions<Figure>[];
}

/** Builds the earlier release. @returns the folders of both versions */
export async function buildVersions(release: string, progress: Progress): Promise<OfVersions<string>> {
  const former = await progress.step(`build ${release}`, () => Promise.resolve(buildFormerRelease(release)));
  return { former, current: repositoryRoot };
}

/** Measures both versions in each round. They take turns at being first. The first round has the number 0. */
export async function measureAlternately<Figure>(
  rounds: number,
  measure: (version: Version, round: number) => Promise<Figure>,
): Promise<OfVersions<Figure>[]> {
  const measured: OfVersions<Figure>[] = [];
  for (let round = 0; round < rounds; round++)
    measured.push(
      round % 2 === 0
        ? { former: await measure('former', round), current: await measure('current', round) }
        : { current: await measure('current', round), former: await measure('former', round) },
    );
  return measured;
}
