// The real decision and the real coordinator repair an order in memory, whose branches can fail after their rehearsal.
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { decideRepair } from '#protocols/commit/repair-decision.js';
import { Trace } from '#service-kit/trace/trace.js';
import { Repairs } from './repair.js';

/** `isShort` makes a redo fail, and `isSpent` an undo. A `late` obstacle appears only after the rehearsal. */
const anyObstacle = fc.constantFrom('never', 'never', 'always', 'late');
const anyBranch = fc.record({
  isDone: fc.boolean(),
  isAdded: fc.boolean(),
  isShort: anyObstacle,
  isSpent: anyObstacle,
});
const silent = { info: () => undefined, warn: () => undefined };

function newOrder(given, isConfirmed) {
  const status = { isDone: isConfirmed, isAdded: false, isShort: 'never', isSpent: 'never' };
  const branches = [...given, status].map((branch) => ({ ...branch, isSealed: false }));
  // The coordinator had decided to commit a rejected order.
  const logged = new Set(isConfirmed ? [] : ['diverged']);
  const agreeing = () => branches.map(({ isDone }) => isDone === branches.at(-1).isDone);

  const rehearse = (isWanted) => {
    const changing = branches.filter(({ isDone }) => isDone !== isWanted);
    const texts = (matches) => changing.filter(matches).map(() => 'text');
    return {
      differences: texts(() => true),
      undoneBranches: [],
      refusals: texts(({ isShort, isSealed }) => isWanted && (isSealed || isShort === 'always')),
      doubts: texts(({ isAdded, isSpent }) => !isWanted && isAdded && isSpent === 'always'),
      fallibleBranches: changing
        .filter(({ isAdded }) => isWanted || isAdded)
        .map((one) => branches.indexOf(one)),
    };
  };

  const answer = (branch, phase, code) => {
    const isWanted = phase === 'redo';
    // Right after its own change, a branch has what it needs to revert that change.
    const reverts = branch.hasChanged && (!isWanted || code !== '');
    if (branch.isDone !== isWanted && !reverts) {
      if (isWanted && (branch.isSealed || branch.isShort !== 'never')) return 'refused';
      if (!isWanted && branch.isAdded && branch.isSpent !== 'never') return 'unproven';
    }
    Object.assign(branch, { hasChanged: branch.isDone !== isWanted, isDone: isWanted, isSealed: !isWanted });
    return 'done';
  };

  const transaction = { gid: 'order', protocol: '3pc', branches, correlationId: 'order' };
  const repairs = new Repairs({
    log: {
      read: async () => ({ transaction, records: [], repair: logged.has('undoing') ? 'undoing' : undefined }),
      appendRepair: async (_, kind) => logged.add(kind),
    },
    sender: {
      sendRepair: (_, branch, phase, code) =>
        queueMicrotask(() => repairs.receive('order', branch, phase, answer(branches[branch], phase, code))),
    },
    isOpen: () => false,
    trace: new Trace('coordinator-1'),
    logger: silent,
  });

  async function repair() {
    const facts = {
      status: branches.at(-1).isDone ? 'CONFIRMED' : 'REJECTED',
      differs: agreeing().includes(false),
      promisesOneOutcome: true,
      logged,
    };
    const { action, plan } = decideRepair(facts, { complete: rehearse(true), undo: rehearse(false) });
    if (plan === undefined) return action;
    return repairs.repair('order', {
      transaction,
      isConfirmed: action === 'complete',
      isRehearsed: true,
      plan,
    });
  }

  return { branches, logged, agreeing, repair };
}

test('a repair keeps each invariant that held, changes nothing unless it says so, and can be continued', async () => {
  const results = new Set();
  const property = async (given, isConfirmed) => {
    const { branches, logged, agreeing, repair } = newOrder(given, isConfirmed);
    const [agreed, before] = [agreeing(), JSON.stringify([branches, [...logged]])];
    const result = await repair();
    results.add(result);
    const hasChanged = JSON.stringify([branches, [...logged]]) !== before;
    expect(hasChanged && ['refuse', 'not-begun', 'nothing'].includes(result)).toBe(false);
    expect(agreeing().filter((agrees, branch) => agreed[branch] && !agrees)).toEqual([]);

    for (const branch of branches) Object.assign(branch, { isShort: 'never', isSpent: 'never' });
    if (!logged.has('repaired')) await repair();
    expect(agreeing()).not.toContain(false);
  };
  const anyBranches = fc.array(anyBranch, { minLength: 1, maxLength: 4 });
  await fc.assert(fc.property(anyBranches, fc.boolean(), property), { seed: 1, numRuns: 2_000 });
  expect(results).toEqual(new Set(['committed', 'not-begun', 'nothing', 'refuse', 'stopped', 'undone']));
});
