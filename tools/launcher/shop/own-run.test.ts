import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { OwnRun } from './own-run.js';
import { requireRun } from '../state/require-run.js';
import { findLostStateFolder, readRunRecord, removeRunRecord } from '../state/run-record.js';
import { openStateFolder, type StateFolder } from '../state/state-folder.js';
import { newTempFolder } from '../../../tests/support/run/temp-folder.js';

describe('a run whose state folder', () => {
  let folder: string;
  let state: StateFolder;
  let run: OwnRun;
  let lines: string[];

  beforeEach(async () => {
    folder = newTempFolder();
    state = openStateFolder(join(folder, 'state'));
    run = new OwnRun(state, { stage: 1, url: 'http://localhost:1' });
    lines = [];
    await run.claim((text) => lines.push(text));
  });
  afterEach(() => {
    run.release();
    removeRunRecord(state);
  });

  it('is moved says so once, starts no process, and continues when the folder is back', () => {
    renameSync(state.path, join(folder, 'moved'));
    expect([run.mayStartProcess(), run.mayStartProcess()]).toEqual([false, false]);
    run.update({ phase: 'ready' });
    expect(lines).toEqual([
      expect.stringMatching(/was moved .* move it back, or run `npx tristate down --state/),
    ]);
    expect(existsSync(state.path)).toBe(false);
    expect(findLostStateFolder(state.path)).toEqual(state);
    expect(() => requireRun(state.path)).toThrow('was moved');

    renameSync(join(folder, 'moved'), state.path);
    expect(run.mayStartProcess()).toBe(true);
    expect(requireRun(state.path).run).toMatchObject({ phase: 'ready' });
  });

  it('is deleted ends, and leaves the reason for the next command', async () => {
    rmSync(state.path, { recursive: true });
    expect(run.mayStartProcess()).toBe(false);
    await run.folderLost;
    run.release();
    expect(lines).toEqual([expect.stringContaining('was deleted')]);
    expect(readRunRecord(state)?.trouble).toContain('was deleted');
  });

  it('is replaced by that of another shop writes nothing into it', async () => {
    renameSync(state.path, join(folder, 'moved'));
    const other = openStateFolder(state.path);
    expect(run.mayStartProcess()).toBe(false);
    await run.folderLost;
    run.update({ phase: 'stopping' });
    expect(existsSync(join(other.path, 'run.json'))).toBe(false);
  });

  it('refuses a write keeps its record current for `down`', () => {
    // Unlike a change of permissions, this also stops root.
    mkdirSync(join(state.path, `run.json.${process.pid}`));
    run.update({ phase: 'ready' });
    expect(readRunRecord(state)).toMatchObject({
      phase: 'ready',
      trouble: expect.stringContaining('not writable'),
    });
  });
});
