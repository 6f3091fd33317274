import { readdirSync, readFileSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { CorruptFile } from './log-frames.js';
import { WriteAheadLog, type RecoveredLog } from './write-ahead-log.js';
import { newTempFolder } from '../../../tests/support/run/temp-folder.js';

describe('the log on disk', () => {
  let folder = '';
  beforeEach(() => {
    folder = newTempFolder();
  });

  async function write(from: number, count: number, term = 1): Promise<void> {
    const { log } = await WriteAheadLog.open(folder);
    for (let index = from; index < from + count; index++) {
      const entries = [{ term, command: Buffer.from(`value ${index}`), members: undefined }];
      await log.write([{ term, vote: 'a', from: index, entries }]);
    }
    await log.close();
  }

  async function recover(): Promise<RecoveredLog> {
    const { log, recovered } = await WriteAheadLog.open(folder);
    await log.close();
    return recovered;
  }

  const files = (): string[] =>
    readdirSync(folder)
      .sort()
      .map((name) => path.join(folder, name));

  it('returns after a restart, with replaced entries', async () => {
    await write(1, 5);
    await write(4, 1, 2);
    const { term, vote, firstIndex, entries } = await recover();
    expect({ term, vote, firstIndex }).toEqual({ term: 2, vote: 'a', firstIndex: 1 });
    expect(entries.map((entry) => entry.term)).toEqual([1, 1, 1, 2]);
  });

  it('removes an interrupted write at its end, and continues behind the last complete one', async () => {
    await write(1, 3);
    const file = files().at(-1) ?? '';
    truncateSync(file, statSync(file).size - 3);
    expect((await recover()).entries).toHaveLength(2);
    await write(3, 2);
    expect((await recover()).entries).toHaveLength(4);
  });

  it('names file and offset of a damaged write that others follow', async () => {
    await write(1, 3);
    const file = files().at(-1) ?? '';
    const bytes = readFileSync(file);
    const damaged = bytes.indexOf('value 2');
    bytes[damaged] = 0;
    writeFileSync(file, bytes);
    const error = await recover().catch((caught: unknown) => caught);
    expect(error).toBeInstanceOf(CorruptFile);
    expect(error).toMatchObject({ file });
    expect((error as CorruptFile).offset).toBeLessThan(damaged);
  });
});
