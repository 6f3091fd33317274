import type { Doubt, TrialReport } from '#contract/console/experiment.js';
import type { JudgedReport } from './outcome-text.js';

function doubtsOfCommand({ command }: TrialReport): Doubt[] {
  if (command === undefined || command.exitCode === 0) return [];
  const end =
    command.signal === null ? `failed with exit code ${command.exitCode}` : `was killed by ${command.signal}`;
  return [{ code: 'command', text: `The command ${end}.` }];
}

/**
 * Makes a run undecided if the user's command has failed, unless an expectation has failed too. This happens after the
 * expectations are judged, because the figures of such a run are still right.
 */
export function withCommandFailure(report: JudgedReport): JudgedReport {
  if (report.variants.flatMap(({ trials }) => trials.flatMap(doubtsOfCommand)).length === 0) return report;
  const variants = report.variants.map((variant) => ({
    ...variant,
    trials: variant.trials.map((trial) => ({
      ...trial,
      doubts: [...doubtsOfCommand(trial), ...trial.doubts],
    })),
  }));
  return { ...report, variants, verdict: report.verdict === 'fails' ? 'fails' : 'undecided' };
}
