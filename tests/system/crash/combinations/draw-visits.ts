/**
 * Generates random visits (the stages at which a test run stops to inject faults and check the shop), and decides
 * whether one visit can follow another.
 */
import { phasesOf, type EvolveFailpoint } from '#protocols/evolve/phases.js';
import type { Choices } from '../choices.js';
import { dataOf, dimensions, hasNotes } from './dimensions.js';
import type { Fault, Interruption, Plan, Visit } from './plan.js';

export function drawFirstVisit(choices: Choices): Visit {
  return {
    stage: choices.pick(dimensions.stage),
    layout: choices.pick(dimensions.layout),
    synchronous: choices.pick(dimensions.synchronous),
    service: choices.pick(dimensions.service),
    faults: drawFaults(choices),
  };
}

/** Draws a visit of one of the next three stages. The caller must check the result with `canFollow`. */
export function drawNextVisit(choices: Choices, previous: Visit, servers: Plan['servers']): Visit {
  const stage = Math.min(10, previous.stage + choices.pick([1, 1, 1, 2, 3])) as Visit['stage'];
  const faults = drawFaults(choices);
  if (servers === 'external') return { ...previous, stage, faults };
  const kinds = [
    ...(['error', 'kill-launcher'] as const).filter(() => choices.chance(0.4)),
    // Pick at most one of these three interruptions, and put it last. The step of `evolve` may complete in spite of it,
    // which would leave nothing to interrupt afterwards.
    ...choices.pick([[], ['kill-primary'], ['Ctrl-C'], ['down']] as const),
  ];
  const interruptions = kinds.map((kind) => {
    const points = comesFromOutside({ kind }) ? pointsBeforeLongPhases(stage) : pointsOf(stage);
    return { kind, point: choices.pick(points) };
  });
  return {
    stage,
    layout: dataOf(stage) === dataOf(previous.stage) ? previous.layout : choices.pick(dimensions.layout),
    synchronous: choices.chance(0.5) ? choices.pick(dimensions.synchronous) : previous.synchronous,
    service: stage === 10 && !hasNotes(previous) && choices.chance(0.5) ? 'shipping' : previous.service,
    evolve: { interruptions, resume: choices.pick(['same', 'bare']) },
    faults,
  };
}

/**
 * True if the runner can get from `previous` to the given visit as planned. `evolve` takes one step for each stage, and
 * every planned interruption must hit the last of these steps.
 */
export function canFollow(previous: Visit, { stage, evolve }: Visit): boolean {
  if (stage <= previous.stage) return false;
  // Without `evolve`, the customer's data reaches only the stages that have the same databases.
  if (evolve === undefined) return dataOf(stage) === dataOf(previous.stage);
  const { interruptions, resume } = evolve;
  const [first] = interruptions;
  if (first === undefined) return resume === 'same';
  if (!interruptions.slice(0, -1).every(({ point }) => isBeforeSwitch(point, stage))) return false;
  // A failpoint triggers in the first step that reaches it, so no earlier step may have the first interruption's
  // failpoint. Later interruptions need no such check, because by then only the last step is left.
  const earlierSteps = dimensions.stage.filter((one) => one > previous.stage && one < stage);
  if (!comesFromOutside(first) && earlierSteps.flatMap(pointsOf).includes(first.point)) return false;
  // `evolve --to N` without further options reuses the `--set` and `--values` options of the interrupted command only
  // if that command has completed a step, or if the launcher was killed.
  return resume === 'same' || earlierSteps.length > 0 || interruptions.at(-1)!.kind === 'kill-launcher';
}

function comesFromOutside({ kind }: Pick<Interruption, 'kind'>): boolean {
  return kind === 'Ctrl-C' || kind === 'down';
}

export function isBeforeSwitch(point: EvolveFailpoint, stage: number): boolean {
  const points = pointsOf(stage);
  return points.indexOf(point) <= points.indexOf('evolve.switch.before');
}

function drawFaults(choices: Choices): Fault[] {
  return dimensions.fault.filter((fault): fault is Fault => fault !== 'none' && choices.chance(0.25));
}

/** Returns the failpoints of the step that leads to a stage, in order. The steps up to stage 4 use `stop-and-copy`. */
function pointsOf(stage: number): EvolveFailpoint[] {
  const movesData = dataOf(stage) === stage;
  return phasesOf(stage <= 4 ? 'stop-and-copy' : 'live', movesData).flatMap((phase): EvolveFailpoint[] => [
    `evolve.${phase}.before`,
    ...(phase === 'switch' && movesData ? (['evolve.switch.fenced'] as const) : []),
    `evolve.${phase}.after`,
  ]);
}

/** Returns the failpoints that are followed by seconds of work, so that Ctrl-C or `down` arrives before the step ends. */
function pointsBeforeLongPhases(stage: number): EvolveFailpoint[] {
  return pointsOf(stage).filter((point) =>
    (dataOf(stage) === stage ? /(prepare|start|copy)\.after/ : /prepare\.after/).test(point),
  );
}
