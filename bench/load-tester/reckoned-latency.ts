import type { LoggedRequest } from '#load/load-plan.js';

/**
 * Correction of wrk2 (Tene, https://github.com/giltene/wrk2), which uses only the clock of the load tester.
 * Request k of a constant rate is scheduled at k / rate, and its latency counts from then. The values are
 * exact, because they are sorted.
 *
 * @param requests answered requests, whose numbers begin with the first one of the measurement
 */
export function reckonedQuantileMs(
  requests: readonly Pick<LoggedRequest, 'number' | 'doneMs'>[],
  rate: number,
  firstNumber: number,
  share: number,
): number {
  const latencies = requests.map(({ number, doneMs }) => doneMs - ((number - firstNumber) * 1000) / rate);
  latencies.sort((left, right) => left - right);
  return latencies[Math.max(0, Math.ceil(share * latencies.length) - 1)] ?? NaN;
}
