import { z } from 'zod';

import { detectorNames, type DetectorName } from '#protocols/failure-detector/detector.js';
import type { Act, Lab, Step, Verdict } from '../shared/lab.js';
import { performExperiment, type Acts, type ExperimentPlan } from './simulation/heartbeat-experiment.js';

export interface HeartbeatResult extends ExperimentPlan {
  readonly acts: readonly Acts[];
}

export type HeartbeatEvent =
  | Step<'judge-trace', { readonly detector: DetectorName }>
  | Act<'detector', Acts>
  | Verdict<
      'detector',
      {
        readonly detector: DetectorName;
        readonly pauses: number;
        readonly falseEvictions: number;
        readonly detectedMs: number;
      }
    >;

const params = z.strictObject({
  pause: z.array(z.number().min(1).max(60_000)).min(1).max(10).default([800, 1_500]).meta({ unit: 'ms' }),
  loss: z.number().min(0).max(90).default(0).meta({ unit: '%' }),
  detector: z.enum([...detectorNames, 'both']).default('both'),
  rounds: z.int().min(1).max(2_000).default(100),
  seed: z.int().min(0).max(1e9).default(1),
});

/** Judges the failure detectors by the same simulated trace. It needs no shop. */
export const heartbeatLab: Lab<typeof params, HeartbeatEvent, HeartbeatResult> = {
  id: 'heartbeat',
  params,
  needs: [],

  async run(_host, { pause: pausesMs, loss, detector: chosen, rounds, seed }, emit) {
    const detectors = detectorNames.filter((name) => chosen === 'both' || chosen === name);
    const plan = { detectors, pausesMs, lossShare: loss / 100, rounds, seed };
    const acts = detectors.flatMap((detector) => {
      emit({ kind: 'step', code: 'judge-trace', detector });
      const judged = performExperiment({ ...plan, detectors: [detector] });
      for (const act of judged) emit({ kind: 'act', code: 'detector', ...act });
      return judged;
    });
    return { ...plan, acts };
  },

  judge: ({ acts }) =>
    acts.map(({ detector, pauses, cuts }) => ({
      kind: 'verdict',
      code: 'detector',
      ok: true,
      detector,
      pauses: pauses.reduce((sum, act) => sum + act.pauses, 0),
      falseEvictions: pauses.reduce((sum, act) => sum + act.falseEvictions, 0),
      detectedMs: Math.round(cuts.detectedMs.p50),
    })),
};
