import { defaultMembership, tickMs } from '#protocols/failure-detector/defaults.js';
import { detectorNames, type DetectorName } from '#protocols/failure-detector/detector.js';
import { drawTrace, type HeartbeatTrace } from '#protocols/failure-detector/heartbeat-trace.js';
import { judgeTrace, type Judgement } from '#protocols/failure-detector/judge-trace.js';
import { seededRandom } from '#protocols/seeded-random.js';

export interface JudgedTrace {
  readonly trace: HeartbeatTrace;
  readonly judgements: ReadonlyArray<{ readonly detector: DetectorName; readonly judgement: Judgement }>;
}

const { intervalMs } = defaultMembership;
/** One pause in the middle, and time to recover before the end. */
const plan = { intervalMs, durationMs: 12_000, meanDelayMs: 5, pauseEveryMs: 4_500, end: 'cut' } as const;
/** The pause begins early with this seed, so that a long one fits. */
const seed = 7;

/** The life of one process with a pause, until its machine falls silent, as both detectors see it. */
export function judgeOneTrace(pauseMs: number, lossShare: number): JudgedTrace {
  const trace = drawTrace({ ...plan, lossShare, pauseLengthsMs: [pauseMs] }, seededRandom(seed));
  const judgements = detectorNames.map((detector) => ({
    detector,
    judgement: judgeTrace(trace, { ...defaultMembership, detector }, tickMs, seededRandom(seed)),
  }));
  return { trace, judgements };
}
