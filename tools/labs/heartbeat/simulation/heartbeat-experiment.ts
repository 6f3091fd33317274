import { defaultMembership, tickMs } from '#protocols/failure-detector/defaults.js';
import type { DetectorName } from '#protocols/failure-detector/detector.js';
import { drawTrace, type TracePlan } from '#protocols/failure-detector/heartbeat-trace.js';
import { judgeTrace, type Judgement } from '#protocols/failure-detector/judge-trace.js';
import { seededRandom } from '#protocols/seeded-random.js';

export interface ExperimentPlan {
  readonly detectors: readonly DetectorName[];
  readonly pausesMs: readonly number[];
  /** 0 to 1. */
  readonly lossShare: number;
  /** Pauses of each length, kills, and machines that fall silent. */
  readonly rounds: number;
  readonly seed: number;
}

export interface Acts {
  readonly detector: DetectorName;
  readonly pauses: readonly PauseAct[];
  readonly kills: EndAct;
  readonly cuts: EndAct;
}

export interface PauseAct {
  readonly pauseMs: number;
  readonly pauses: number;
  readonly falseEvictions: number;
  readonly suspicions: number;
}

export interface EndAct {
  readonly rounds: number;
  /** Evictions before the end. */
  readonly falseEvictions: number;
  readonly undetected: number;
  readonly detectedMs: { readonly p50: number; readonly max: number };
}

/** Time between two pauses, in which the detector recovers from the first. */
const pauseEveryMs = 15_000;
/** Time before the end of a process, in which a detector learns its usual intervals. */
const lifeMs = 20_000;

const { intervalMs } = defaultMembership;
const network = { intervalMs, meanDelayMs: 5, pauseEveryMs } as const;

/** Runs each detector on the same traces, with the probes and broken streams that the control plane also uses. */
export function performExperiment(plan: ExperimentPlan): Acts[] {
  return plan.detectors.map((detector) => ({
    detector,
    pauses: plan.pausesMs.map((pauseMs, index) => pauseAct(plan, detector, pauseMs, index)),
    kills: endAct(plan, detector, 'kill'),
    cuts: endAct(plan, detector, 'cut'),
  }));
}

function pauseAct(
  { rounds, lossShare, seed }: ExperimentPlan,
  detector: DetectorName,
  pauseMs: number,
  index: number,
): PauseAct {
  // Half of the time after the last pause is too short for another one.
  const durationMs = (rounds + 1.5) * pauseEveryMs;
  const plan = { ...network, durationMs, lossShare, pauseLengthsMs: [pauseMs] };
  const { pauses, falseEvictions, suspicions } = judge(plan, detector, seed + index);
  return { pauseMs, pauses, falseEvictions: falseEvictions.length, suspicions };
}

function endAct(
  { rounds, lossShare, seed }: ExperimentPlan,
  detector: DetectorName,
  end: 'kill' | 'cut',
): EndAct {
  const judgements = Array.from({ length: rounds }, (_, round) => {
    const trace = { ...network, durationMs: lifeMs, lossShare, pauseLengthsMs: [], end };
    return judge(trace, detector, seed + round);
  });
  const detectedMs = judgements.flatMap((one) => one.detectedMs ?? []).sort((one, other) => one - other);
  return {
    rounds,
    falseEvictions: judgements.reduce((sum, one) => sum + one.falseEvictions.length, 0),
    undetected: rounds - detectedMs.length,
    detectedMs: { p50: detectedMs[Math.floor(detectedMs.length / 2)] ?? 0, max: detectedMs.at(-1) ?? 0 },
  };
}

function judge(
  plan: TracePlan,
  detector: DetectorName,
  seed: number,
): Judgement & { readonly pauses: number } {
  const random = seededRandom(seed);
  const trace = drawTrace(plan, random);
  const judgement = judgeTrace(trace, { ...defaultMembership, detector }, tickMs, random);
  return { ...judgement, pauses: trace.pauses.length };
}
