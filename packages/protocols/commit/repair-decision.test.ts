import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { decideRepair, decideWithoutRehearsal } from './repair-decision.js';

const right = { differences: [], doubts: [], refusals: [], fallibleBranches: [], undoneBranches: [] };
const possible = { ...right, differences: ['a change'], fallibleBranches: [1] };
const short = { ...possible, refusals: ['no money'] };
const doubtful = { ...possible, doubts: ['a doubt'] };
const undone = { ...short, undoneBranches: [1] };
const rehearsals = { right, possible, short, doubtful, undone };

const decide = (facts, ofDirections) => decideWithoutRehearsal(facts) ?? decideRepair(facts, ofDirections);

test.each([
  // status, log, verify, rehearsal of the completion, rehearsal of the undo, decision
  ['CONFIRMED', 'commit', 'agrees', 'right', 'possible', 'nothing'],
  ['CONFIRMED', 'commit', 'differs', 'possible', 'possible', 'complete'],
  ['CONFIRMED', 'commit', 'agrees', 'possible', 'possible', 'complete'],
  ['CONFIRMED', 'commit', 'differs', 'possible', 'doubtful', 'complete'],
  ['CONFIRMED', 'commit', 'differs', 'short', 'possible', 'undo'],
  ['CONFIRMED', 'commit', 'differs', 'short', 'doubtful', 'refuse'],
  ['CONFIRMED', 'commit', 'differs', 'doubtful', 'possible', 'refuse'],
  ['CONFIRMED', 'commit', 'differs', 'right', 'possible', 'refuse'],
  ['CONFIRMED', 'commit', 'differs', 'undone', 'possible', 'undo'],
  ['CONFIRMED', 'commit', 'differs', 'undone', 'doubtful', 'restore'],
  ['CONFIRMED', 'commit undoing', 'differs', 'undone', 'doubtful', 'refuse'],
  ['CONFIRMED', 'abort', 'differs', 'possible', 'possible', 'undo'],
  ['CONFIRMED', 'commit undoing', 'differs', 'possible', 'possible', 'undo'],
  ['CONFIRMED', 'commit diverged', 'agrees', 'right', 'possible', 'complete'],
  ['CONFIRMED', 'commit diverged repaired', 'agrees', 'right', 'possible', 'nothing'],
  ['REJECTED', 'abort', 'agrees', 'possible', 'right', 'nothing'],
  ['REJECTED', 'abort', 'differs', 'doubtful', 'possible', 'undo'],
  ['REJECTED', 'abort', 'differs', 'possible', 'doubtful', 'refuse'],
  ['REJECTED', 'abort diverged', 'differs', 'possible', 'possible', 'undo'],
  ['REJECTED', 'commit diverged', 'differs', 'possible', 'possible', 'complete'],
  ['REJECTED', 'commit diverged', 'differs', 'short', 'possible', 'undo'],
  ['REJECTED', 'commit undoing', 'agrees', 'short', 'right', 'undo'],
  ['lost', 'commit', 'agrees', 'possible', 'possible', 'nothing'],
  ['lost', 'commit diverged', 'differs', 'possible', 'possible', 'undo'],
])('%s, logged %s, verify %s, completion %s, undo %s: %s', (status, log, verify, complete, undo, action) => {
  const logged = new Set(log.split(' '));
  const facts = { status, logged, differs: verify === 'differs', promisesOneOutcome: true };
  expect(decide(facts, { complete: rehearsals[complete], undo: rehearsals[undo] }).action).toBe(action);
});

test.each([
  [{ promisesOneOutcome: false, differs: false }, 'nothing'],
  [{ promisesOneOutcome: false, differs: true }, 'refuse'],
  [{ promisesOneOutcome: true, differs: true, doubt: 'the order contradicts itself' }, 'refuse'],
])('%j needs no rehearsal: %s', (facts, action) => {
  expect(decideWithoutRehearsal({ status: 'CONFIRMED', logged: new Set(), ...facts })?.action).toBe(action);
});

test('a repair takes only a direction whose rehearsal has succeeded, and never charges after an abort', async () => {
  const anyRehearsal = fc.constantFrom(...Object.values(rehearsals));
  const anyFacts = fc.record({
    status: fc.constantFrom('CONFIRMED', 'REJECTED', 'lost'),
    differs: fc.boolean(),
    promisesOneOutcome: fc.boolean(),
    logged: fc
      .subarray(['commit', 'abort', 'diverged', 'undoing', 'repaired'])
      .map((kinds) => new Set(kinds)),
  });
  const isSafe = (facts, complete, undo) => {
    const { action } = decide(facts, { complete, undo });
    if (action === 'undo') return undo.doubts.length === 0;
    if (action !== 'complete') return true;
    const isUndoing = facts.logged.has('undoing') && !facts.logged.has('repaired');
    return complete === right
      ? !isUndoing
      : complete === possible && !facts.logged.has('abort') && !isUndoing;
  };
  await fc.assert(fc.property(anyFacts, anyRehearsal, anyRehearsal, isSafe), { seed: 1, numRuns: 3_000 });
});
