import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Command } from 'commander';
import { z } from 'zod';
import { Failure } from '#client/failure.js';
import { protocolNames } from '#contract/choices.js';
import { repositoryRoot } from '#launcher/repository.js';
import { runProgram } from '../../support/run-program.js';
import { makeOwnFolder } from '../../support/run/own-folder.js';
import { Programs } from './programs.js';
import { releasedServices, type Release } from './release.js';
import { tryReleases, type Outcome } from './try-releases.js';

interface Options {
  readonly file?: string;
  readonly commit?: string;
  readonly rate?: number;
  readonly repair: boolean;
  readonly results: string;
}

const catalogueSchema = z
  .array(
    z.object({
      name: z.string().regex(/^[a-z0-9-]+$/),
      service: z.enum(releasedServices),
      protocol: z.enum(protocolNames),
      change: z.instanceof(Function),
    }),
  )
  .min(1);

export function main(args: readonly string[]): Promise<void> {
  const program = new Command('npm run test:bad-releases --')
    .description('run each release of the catalogue as a canary under `run watch`, roll it back, and repair')
    .argument('[names...]', 'releases, services or protocols; the whole catalogue by default')
    .option(
      '--file <module>',
      'another catalogue: JavaScript in the form of tests/system/bad-releases/catalogue.ts',
    )
    .option('--commit <commit>', 'test this commit instead of the working tree')
    .option('--rate <number>', 'requests a second, for a slow machine; by default those of `watch`', Number)
    .option('--no-repair', 'judge only the verdict')
    .option('--results <folder>', 'gets the outputs and sums of each release', 'dist/.bad-releases')
    .exitOverride()
    .action(run);
  return runProgram(program, args);
}

async function run(
  names: readonly string[],
  { file, commit, rate, repair, results }: Options,
): Promise<void> {
  if (file !== undefined && !existsSync(file)) throw new Failure(`The file ${file} does not exist.`);
  if (rate !== undefined && !(rate > 0)) throw new Failure('--rate must be a positive number.');
  mkdirSync(results, { recursive: true });
  makeOwnFolder();
  // Imported late, so that its default folder lies in the folder of this run.
  const checkout =
    commit === undefined
      ? repositoryRoot
      : (await import('../releases/build-release.js')).buildRelease(commit);
  const programs = new Programs(checkout, file);
  try {
    const releases = choose(names, await programs.listReleases());
    const experiment = rate === undefined ? 'watch' : programs.writeWatch(rate);
    let passed = 0;
    for await (const outcome of tryReleases(programs, releases, { repairs: repair, experiment })) {
      writeFileSync(join(results, `${outcome.release.name}.json`), JSON.stringify(outcome, null, 2));
      process.stdout.write(`${isRight(outcome) ? '✓' : '✗'} ${describe(outcome)}\n`);
      if (isRight(outcome)) passed += 1;
    }
    process.stdout.write(
      `The evidence is in ${results}.\n${passed} passed, ${releases.length - passed} failed\n`,
    );
    if (passed < releases.length) process.exitCode = 1;
  } finally {
    programs.remove();
  }
}

function choose(names: readonly string[], releases: readonly Release[] = []): readonly Release[] {
  const { error } = catalogueSchema.safeParse(releases);
  if (error) throw new Failure(`The catalogue must export the list \`releases\`:\n${z.prettifyError(error)}`);
  const namesOf = ({ name, service, protocol }: Release): string[] => [name, service, protocol];
  const unknown = names.find((name) => !releases.flatMap(namesOf).includes(name));
  if (unknown !== undefined)
    throw new Failure(
      `No release matches ${unknown}. There are:\n${releases.map(({ name }) => name).join('\n')}`,
    );
  return releases.filter(
    (release) => names.length === 0 || namesOf(release).some((name) => names.includes(name)),
  );
}

function isRight({ watch, repair }: Outcome): boolean {
  const isRepairRight = repair === undefined || ['exact', 'refused', 'no-damage'].includes(repair.result);
  return isRepairRight && ['found', 'passed'].includes(watch.result);
}

function describe({ release, watch, repair }: Outcome): string {
  const subjects = Object.keys({ ...watch.truth.damage, ...watch.truth.complaints });
  const effects =
    [...new Set(subjects.map((subject) => subject.replace(/ .*/, '')))].sort().join(', ') || 'none';
  return `${release.name} (${release.protocol}): ${watch.result}; repair: ${repair?.result ?? 'not run'}; effects: ${effects}`;
}
