/**
 * Generates a covering array: test runs that together exercise all required tuples. A tuple is a value for each of a
 * few dimensions, such as `stage=8 layout=shared`. A tuple is "missing" while no chosen run covers it. A run is a list
 * of visits, the stages at which it stops to inject faults and check the shop (see plan.ts).
 *
 * The method is greedy: it generates many random runs, keeps the run that covers the most missing tuples per second of
 * estimated duration, and repeats this until no tuple is missing. A last pass removes the visits, faults and
 * interruptions whose tuples other runs cover too.
 */
import assert from 'node:assert/strict';
import { Choices } from '../choices.js';
import { isValid, tuplesOf, validCombinations } from './dimensions.js';
import { canFollow, drawFirstVisit, drawNextVisit } from './draw-visits.js';
import { combinationsAt, type Fault, type Plan, type Visit } from './plan.js';

const candidatesPerRun = 12;
const candidatesPerVisit = 60;
/** Ends the search if a requirement asks for a tuple that no run can reach. */
const maxRounds = 500;

/** The estimated duration of each fault, in seconds. The generator only compares durations, so they need not be exact. */
const faultCosts: Record<Fault, number> = {
  'kill-service': 4,
  'kill-coordinator': 4,
  'kill-primary': 15,
  'replicas-then-primary': 25,
};
/**
 * The fixed costs of a run and of a visit are overstated, so that the generator prefers few long runs to many short
 * runs.
 */
const runCost = 60;
const visitCost = 30;

/**
 * Maps each tuple that no run covers yet to its weight. A tuple that occurs in few valid combinations weighs more,
 * because random runs seldom cover it.
 */
type Missing = Map<string, number>;

interface Scored<T> {
  readonly choice: T;
  readonly tuples: readonly string[];
  readonly worth: number;
  readonly cost: number;
}

export function coveringSet(seed: number): Plan[] {
  const choices = new Choices(seed);
  const counts = countOf(validCombinations().flatMap(tuplesOf));
  const missing: Missing = new Map(Array.from(counts, ([tuple, count]) => [tuple, 1 / count]));
  const plans: Plan[] = [];
  for (let round = 0; missing.size > 0; round += 1) {
    assert.ok(round < maxRounds, `no run covers ${[...missing.keys()].join(', ')}`);
    const best = bestOf(Array.from({ length: candidatesPerRun }, () => drawPlan(choices, new Map(missing))));
    if (best === undefined) continue;
    plans.push(best.choice);
    for (const tuple of best.tuples) missing.delete(tuple);
  }
  return withoutNeedlessWork(plans);
}

/**
 * Returns the candidate with the highest ratio of `worth` (the total weight of the missing tuples that it covers) to
 * `cost`. Returns undefined if no candidate covers a missing tuple.
 */
function bestOf<T>(candidates: readonly Scored<T>[]): Scored<T> | undefined {
  const useful = candidates.filter(({ worth }) => worth > 0);
  return useful.toSorted((one, other) => other.worth / other.cost - one.worth / one.cost)[0];
}

/**
 * Builds one run, visit by visit. After a random first visit, it repeatedly appends the best of many random candidates,
 * until no candidate covers a tuple in `missing`. Deletes the tuples that the run covers from `missing`.
 */
function drawPlan(choices: Choices, missing: Missing): Scored<Plan> {
  const servers = choices.chance(0.2) ? 'external' : 'own';
  const path: Scored<Visit>[] = [];
  const score = (visit: Visit): Scored<Visit> | undefined => {
    const previous = path.at(-1)?.choice;
    const tuples = tuplesAt(visit, previous, servers)?.filter((tuple) => missing.has(tuple));
    const worth = sum(tuples?.map((tuple) => missing.get(tuple)!) ?? []);
    return tuples && { choice: visit, tuples, worth, cost: costOf(visit, previous) };
  };
  let next: Scored<Visit> | undefined;
  // Accept any valid first visit, even if it covers no tuple in `missing`, because the visits that `evolve` reaches
  // from there may cover some.
  while (next === undefined) next = score(drawFirstVisit(choices));
  while (next !== undefined) {
    const { choice, tuples }: Scored<Visit> = next;
    path.push(next);
    for (const tuple of tuples) missing.delete(tuple);
    const length = choice.stage === 10 ? 0 : candidatesPerVisit;
    next = bestOf(Array.from({ length }, () => score(drawNextVisit(choices, choice, servers)) ?? []).flat());
  }
  const visits = path.map(({ choice }) => choice);
  const hasOneReplica = servers === 'own' && visits[0].stage >= 5 && choices.chance(0.5);
  return {
    choice: { servers, visits, ...(hasOneReplica && { replicas: 1 }) },
    tuples: path.flatMap(({ tuples }) => tuples),
    worth: sum(path.map(({ worth }) => worth)),
    cost: runCost + sum(path.map(({ cost }) => cost)),
  };
}

/** Returns the required tuples that a visit covers, or undefined if the visit is invalid or cannot follow `previous`. */
function tuplesAt(visit: Visit, previous: Visit | undefined, servers: Plan['servers']): string[] | undefined {
  if (previous !== undefined && !canFollow(previous, visit)) return undefined;
  const combinations = combinationsAt(visit, previous, servers);
  return combinations.every(isValid) ? [...new Set(combinations.flatMap(tuplesOf))] : undefined;
}

/** Returns the required tuples that a run covers, or undefined if any of its visits is impossible. */
function tuplesIn({ visits, servers }: Plan): string[] | undefined {
  const all = visits.map((visit, index) => tuplesAt(visit, visits[index - 1], servers));
  return all.includes(undefined) ? undefined : [...new Set((all as string[][]).flat())];
}

function withoutNeedlessWork(plans: Plan[]): Plan[] {
  for (const index of plans.keys()) {
    const ofOthers = new Set(plans.flatMap((plan, other) => (other === index ? [] : tuplesIn(plan)!)));
    const needed = tuplesIn(plans[index])!.filter((tuple) => !ofOthers.has(tuple));
    const suffices = (plan: Plan): boolean => {
      const tuples = tuplesIn(plan);
      return tuples !== undefined && needed.every((tuple) => tuples.includes(tuple));
    };
    for (
      let plan: Plan | undefined = plans[index];
      plan !== undefined;
      plan = reductionsOf(plan).find(suffices)
    )
      plans[index] = plan;
  }
  return plans.filter(({ visits }) => visits.length > 0);
}

/** Returns each variant of the run that lacks one thing: the first visit, the last visit, a fault or an interruption. */
function reductionsOf(plan: Plan): Plan[] {
  const { visits } = plan;
  const withoutEach = <T>(list: readonly T[]): T[][] => list.map((_, index) => list.toSpliced(index, 1));
  const simpler = ({ faults, evolve, ...shop }: Visit): Visit[] => [
    ...withoutEach(faults).map((fewer) => ({ ...shop, evolve, faults: fewer })),
    ...withoutEach(evolve?.interruptions ?? []).map((interruptions) => ({
      ...shop,
      faults,
      evolve: { interruptions, resume: interruptions.length === 0 ? 'same' : evolve!.resume } as const,
    })),
  ];
  const lists = [
    ...(visits.length > 0 ? [visits.slice(0, -1)] : []),
    ...(visits.length > 1 ? [[{ ...visits[1], evolve: undefined }, ...visits.slice(2)]] : []),
    ...visits.flatMap((visit, index) => simpler(visit).map((one) => visits.with(index, one))),
  ];
  return lists.map((list) => ({ ...plan, visits: list }));
}

function costOf({ stage, layout, evolve, faults }: Visit, previous: Visit | undefined): number {
  const startCost = stage + (layout === 'separate' ? 10 : 0);
  const starts = evolve === undefined ? 1 : stage - previous!.stage + evolve.interruptions.length;
  return visitCost + startCost * starts + sum(faults.map((fault) => faultCosts[fault]));
}

function countOf(tuples: readonly string[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const tuple of tuples) counts.set(tuple, (counts.get(tuple) ?? 0) + 1);
  return counts;
}

const sum = (numbers: readonly number[]): number => numbers.reduce((total, one) => total + one, 0);
