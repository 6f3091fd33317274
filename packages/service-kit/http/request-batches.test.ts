import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import { RequestBatches } from './request-batches.js';

/** Adds requests of two steps each, and returns the steps in the order in which they ran. */
async function stepsOf(batches: RequestBatches, requests: number): Promise<string[]> {
  const steps: string[] = [];
  for (let request = 0; request < requests; request += 1)
    batches.add(() => {
      steps.push(`start ${request}`);
      queueMicrotask(() => steps.push(`end ${request}`));
    });
  await nextTurn();
  return steps;
}

it('starts the requests of one turn together, in the order of their arrival', async () => {
  expect(await stepsOf(new RequestBatches(), 2)).toEqual(['start 0', 'start 1', 'end 0', 'end 1']);
});

it('lets a full batch run before it starts the next batch', async () => {
  const steps = await stepsOf(new RequestBatches(), 33);
  expect(steps.slice(-3)).toEqual(['end 31', 'start 32', 'end 32']);
});

it('starts a lone request in its own turn, also after an earlier batch', async () => {
  const batches = new RequestBatches();
  await stepsOf(batches, 3);
  expect(await stepsOf(batches, 1)).toEqual(['start 0', 'end 0']);
});
