import type { Doubt, TrialReport } from '#contract/console/experiment.js';
import type { JudgedReport } from './outcome-text.js';

function doubtsOfCommand({ command }: TrialReport): Doubt[] {
  if (command?.unfinished !== undefined) return [{ code: 'command', text: command.unfinished }];
  if (command === undefined || command.exitCode === 0) return [];
  const end =
    command.signal === null ? `failed with exit code ${command.exitCode}` : `was killed by ${command.signal}`;
  return [{ code: 'command', text: `The command ${end}.` }];
}

/**
 * Makes a run undecided if the user's command has failed. A run with a failed expectation stays failed, because a failed
 * command does not make the figures wrong: a lost order is still lost.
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
