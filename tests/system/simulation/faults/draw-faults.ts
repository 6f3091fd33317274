import type { CommitProtocolName } from '#protocols/commit/catalogue.js';
import { actionsAt } from '#protocols/commit/failpoints.js';
import { actingPoint } from '../kernel/coverage.js';
import {
  calmNetwork,
  type FaultPlan,
  type Incident,
  type NetworkFaults,
  type PlannedFault,
} from '../kernel/fault-plan.js';
import type { Random } from '../kernel/random.js';
import { reachablePoints } from './reachable-points.js';

const maxArmed = 4;
const maxIncidents = 4;
/** Most activity is in the first passes. Later ones may never happen. */
const latestPass = 6;
const kinds: readonly [Incident['kind'], ...Incident['kind'][]] = [
  'crash',
  'crash',
  'pause',
  'pause',
  'partition',
];
/** Durations below, near and above the timeouts. */
const durationsMs: readonly [[number, number], ...[number, number][]] = [
  [5, 200],
  [200, 1_500],
  [1_500, 4_500],
];

const reachable = new Map<string, readonly number[]>();

/**
 * Chooses the faults of one schedule. Each kind is missing from some schedules, so that the others are also
 * tested alone.
 */
export function drawFaults(
  random: Random,
  protocol: CommitProtocolName,
  faultyMs: number,
  transfers = false,
): FaultPlan {
  const points = pointsOf(protocol, transfers);
  const armed = new Map<number, PlannedFault>();
  const armedCount = random.below(maxArmed + 1);
  for (let drawn = 0; drawn < armedCount; drawn++) {
    const point = points[random.below(points.length)] ?? 0;
    const actions = actionsAt(actingPoint(point));
    const action = actions[random.below(actions.length)] ?? 'crash';
    const pass = 1 + random.below(random.chance(0.5) ? 1 : latestPass);
    armed.set(point, { point, pass, action, forMs: drawDuration(random) });
  }
  const incidents = Array.from(
    { length: random.chance(0.5) ? 0 : random.below(maxIncidents + 1) },
    (): Incident => drawIncident(random, faultyMs),
  );
  const statementFailureChance = random.chance(0.3) ? random.pick([0.02, 0.1]) : 0;
  const network = drawNetwork(random);
  const slowStatementChance = random.chance(0.3) ? random.pick([0.1, 0.5]) : 0;
  return { network, statementFailureChance, slowStatementChance, armed, incidents };
}

function drawNetwork(random: Random): NetworkFaults {
  if (random.chance(0.3)) return calmNetwork;
  return {
    lossChance: random.pick([0, 0, 0.02, 0.1, 0.4]),
    repeatChance: random.pick([0, 0, 0.05, 0.2]),
    lateChance: random.pick([0, 0, 0.1, 0.3]),
    latestMs: random.pick([20, 300, 2_000, 6_000]),
  };
}

function drawIncident(random: Random, faultyMs: number): Incident {
  const kind = random.pick(kinds);
  const atMs = random.between(0, random.chance(0.5) ? Math.min(300, faultyMs) : faultyMs);
  return {
    kind,
    atMs,
    process: random.below(64),
    sides: random.below(1 << 12),
    forMs: drawDuration(random),
  };
}

function drawDuration(random: Random): number {
  return random.between(...random.pick(durationsMs));
}

function pointsOf(protocol: CommitProtocolName, transfers: boolean): readonly number[] {
  const known = reachable.get(`${protocol} ${transfers}`);
  if (known !== undefined) return known;
  const points = reachablePoints(protocol, transfers);
  reachable.set(`${protocol} ${transfers}`, points);
  return points;
}
