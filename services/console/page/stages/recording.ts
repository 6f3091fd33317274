import type { Evolution, StageFigures } from '#contract/console/evolution.js';
import recorded from '../recorded/evolution.json' with { type: 'json' };

/** Written by `tristate evolution --record`. It may lack stages. */
export const recording = recorded as Evolution;

export function figuresOf(stage: number): StageFigures | undefined {
  return recording.stages.find((figures) => figures.stage === stage);
}
