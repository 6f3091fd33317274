import type { ExperimentReport, StepMark } from '#contract/console/experiment.js';

const describeSpan = ({ fromMs, toMs }: Pick<StepMark, 'fromMs' | 'toMs'>): string =>
  `from ${(fromMs / 1_000).toFixed(1)} s to ${(toMs / 1_000).toFixed(1)} s`;

/** Returns the periods of the experiment during which no load was sent. */
export function listGaps({ variants }: ExperimentReport): StepMark[] {
  return variants[0]?.trials[0]?.course.marks.filter(({ verb }) => verb === 'no-load') ?? [];
}

/** Says when the command of `tristate run FILE -- COMMAND` ran. Undefined for an experiment without a command. */
export function listCommandNotes(report: ExperimentReport): string[] | undefined {
  const { command, course } = report.variants[0]?.trials[0] ?? {};
  if (command === undefined || course === undefined) return undefined;
  const end =
    command.signal === null ? `ended with exit code ${command.exitCode}` : `was killed by ${command.signal}`;
  return [
    `The load ran for ${(course.durationMs / 1_000).toFixed(1)} s. The command ran ${describeSpan(command)}, and ${end}.`,
    ...(command.wasBrokenBefore ? ['An invariant was already broken before the command.'] : []),
    ...listGaps(report).map(
      (gap) =>
        `No load was sent ${describeSpan(gap)}, because the load tester was killed. So the figures with ≥ may be higher.`,
    ),
  ];
}
