import { beforeAll, describe, expect, it } from '@jest/globals';
import { coveringSet } from './covering-set.js';
import {
  dimensions,
  isValid,
  tuplesOf,
  validCombinations,
  type Combination,
  type Dimension,
} from './dimensions.js';
import { canFollow } from './draw-visits.js';
import { combinationsIn, type Plan } from './plan.js';

const names = Object.keys(dimensions) as Dimension[];
const pairs = names.flatMap((name, index) => names.slice(index + 1).map((other) => [name, other]));

const valuesOf = (combinations: readonly Combination[], of: readonly Dimension[]): string[] =>
  [...new Set(combinations.map((one) => of.map((name) => one[name]).join(' ')))].toSorted();

describe('the runs of the default seed', () => {
  let plans: Plan[];
  let covered: Combination[];
  let valid: Combination[];
  beforeAll(() => {
    plans = coveringSet(1);
    covered = plans.flatMap(combinationsIn);
    valid = validCombinations();
  });

  it('use every value of each dimension', () => {
    for (const name of names)
      expect(valuesOf(covered, [name])).toEqual(dimensions[name].map(String).toSorted());
  });

  it('cover every valid pair of values', () => {
    for (const pair of pairs) expect(valuesOf(covered, pair)).toEqual(valuesOf(valid, pair));
  });

  it('cover every triple of stage, layout and synchronous mode', () => {
    const modes = dimensions.synchronous;
    const triples = [
      ...[1, 2, 3, 4].map((stage) => `${stage} shared none`),
      ...[5, 6, 7, 8, 9, 10].flatMap((stage) => modes.map((mode) => `${stage} shared ${mode}`)),
      ...[8, 9, 10].flatMap((stage) => modes.map((mode) => `${stage} separate ${mode}`)),
    ];
    expect(valuesOf(covered, ['stage', 'layout', 'synchronous'])).toEqual(triples.toSorted());
  });

  it('cover the further requirements', () => {
    const tuples = new Set(covered.flatMap(tuplesOf));
    expect(valid.flatMap(tuplesOf).filter((tuple) => !tuples.has(tuple))).toEqual([]);
  });

  it('have only valid combinations, in an order that the runner can play', () => {
    expect(covered.filter((one) => !isValid(one))).toEqual([]);
    const isPlayable = ({ visits }: Plan) =>
      visits.slice(1).every((visit, index) => canFollow(visits[index], visit));
    expect(plans.filter((plan) => !isPlayable(plan))).toEqual([]);
  });

  it('are the same each time, so that the name of a run repeats it', () => {
    expect(coveringSet(1)).toEqual(plans);
  });
});
