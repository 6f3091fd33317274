import { expect, test } from '@jest/globals';
import { useExperiments } from '../experiments.js';
import { START_DEADLINE_MS } from '../shop.js';

const { run } = useExperiments();

test(
  'retries with new keys are charged twice, in the records of all shards',
  async () => {
    const { report } = await run(`question: Who pays twice?
shop: { stage: 8 }
settings: { overload: { enabled: off } }
load: { rate: 4, duration: 3s, warm-up: 0, scenario: order, timeout: 1s, retry: { attempts: 2, key: new } }
timeline: [{ at: 0s, for: 2.5s, lock: account }]
figures: [double-charges, requests]`);
    expect(report.error).toBeUndefined();
    const { figures, failures } = report.variants[0]!.trials[0]!;
    const retried = Object.values(failures ?? {}).reduce((sum, one) => sum + one.retried, 0);
    expect(figures['double-charges']).toBeGreaterThan(0);
    expect(figures['double-charges']).toBeLessThanOrEqual(retried);
    expect(figures['amplification']).toBeCloseTo(1 + retried / 12, 3);
  },
  2 * START_DEADLINE_MS,
);
