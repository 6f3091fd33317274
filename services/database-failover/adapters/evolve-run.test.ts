import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { newTempFolder } from '../../../tests/support/run/temp-folder.js';
import { refuseDuringEvolve } from './evolve-run.js';

test('a change of a mode is refused only while the record has a run', () => {
  const path = join(newTempFolder(), 'evolve.json');
  expect(() => refuseDuringEvolve(undefined)).not.toThrow();
  expect(() => refuseDuringEvolve(path)).not.toThrow();
  writeFileSync(path, JSON.stringify({ run: { stage: 7, to: 8 } }));
  expect(() => refuseDuringEvolve(path)).toThrow('`evolve` has not ended');
  writeFileSync(path, JSON.stringify({ reachedStage: 8 }));
  expect(() => refuseDuringEvolve(path)).not.toThrow();
});
