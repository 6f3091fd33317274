import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { dataFolderOf, openStateFolder, writeJson } from '#launcher/state/state-folder.js';
import { newTempFolder } from '../../../tests/support/run/temp-folder.js';
import { runAtFakeShop } from '../fake-shop-for-test.js';

describe.each([
  ['mode', 'cold', 'Failover is now cold.'],
  ['synchronous', 'remote_apply', 'Writes now wait for a replica that shows them.'],
])('database %s %s', (setting, mode, confirmation) => {
  function runWith(record: object): Promise<string> {
    const state = openStateFolder(newTempFolder());
    mkdirSync(dataFolderOf(state), { recursive: true });
    writeJson(join(dataFolderOf(state), 'evolve.json'), { readOnly: [], ...record });
    return runAtFakeShop(['database', setting, mode], state.path, { [`/control/database/${setting}`]: {} });
  }

  it('is refused during a run of evolve, which would undo it', async () => {
    const output = await runWith({ run: { stage: 7, to: 8, states: [] } });
    expect(output).toContain('`evolve` has not ended');
    expect(output).not.toContain(confirmation);
  });

  it('is accepted after the run', async () => {
    expect(await runWith({ reachedStage: 8 })).toContain(confirmation);
  });
});
