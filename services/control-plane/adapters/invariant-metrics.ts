import { Counter, Gauge, type Registry } from 'prom-client';
import type { MonitorReport } from '../domain/invariant-monitor.js';

/** Registers the metrics of the periodic check of the invariants. Returns a function that updates them after a check. */
export function registerInvariantMetrics(registry: Registry): (report: MonitorReport) => void {
  const registers = [registry];
  const violatedGauge = new Gauge({
    name: 'invariant_violated',
    help: '1 if the invariant is violated, 0 if it holds; absent while that is unknown',
    labelNames: ['invariant'],
    registers,
  });
  const unknown = new Gauge({
    name: 'invariants_unknown',
    help: '1 before the first check and after a check that could not reach a service, else 0',
    registers,
  });
  const lastCheck = new Gauge({
    name: 'invariants_last_check_timestamp_seconds',
    help: 'Unix time of the last completed check of the invariants; 0 before the first',
    registers,
  });
  const checkSeconds = new Counter({
    name: 'invariants_check_seconds_total',
    help: 'Time spent in periodic checks of the invariants, including failed checks',
    registers,
  });
  unknown.set(1);
  return ({ durationMs, violated }) => {
    checkSeconds.inc(durationMs / 1_000);
    unknown.set(violated === undefined ? 1 : 0);
    // Remove all series first, so that a failed check leaves no stale result.
    violatedGauge.reset();
    if (violated === undefined) return;
    for (const [invariant, isViolated] of violated) violatedGauge.set({ invariant }, isViolated ? 1 : 0);
    lastCheck.setToCurrentTime();
  };
}
