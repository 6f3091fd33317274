import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { gunzipSync, gzipSync } from 'node:zlib';
import { afterEach, beforeEach, expect, it } from '@jest/globals';

import { Failure } from '#client/failure.js';
import { openBackup } from './open-backup.js';
import { BackupWriter } from './backup-file.js';
import { writeBackup } from './write-backup.js';

const progress = { step: (_title, work) => work(() => undefined), line: () => undefined };
const facts = { place: 'machine', stage: 9, postgresMajor: 18 };
let folder, file;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'tristate-backup-'));
  file = join(folder, 'shop.backup');
});
afterEach(() => rmSync(folder, { recursive: true }));

const sourceOf = (...archives) => ({
  facts,
  async copy(writer) {
    for (const [cluster, content] of archives)
      await writer.add(
        cluster,
        () => Readable.from([content]),
        () => undefined,
      );
    return 0;
  },
});
const twoClusters = sourceOf(
  ['account', gzipSync('base')],
  ['orders', gzipSync('other')],
  ['account', gzipSync('log')],
);

it('returns the archives of each cluster in their order', async () => {
  await writeBackup(file, twoClusters, progress);
  const { clusters, stage } = await openBackup([file], progress);
  const textsOf = ({ copies: [{ archives }] }) =>
    Promise.all(archives.map(async (read) => String(gunzipSync(await buffer(read())))));
  expect(await Promise.all(clusters.map(textsOf))).toEqual([['base', 'log'], ['other']]);
  expect([stage, clusters[0].unpackedBytes]).toEqual([9, 7]);
});

it('refuses a file that is cut at any byte, changed at any byte, or continued', async () => {
  await writeBackup(file, twoClusters, progress);
  const good = readFileSync(file);
  const damaged = [...good.keys()].flatMap((at) => [good.subarray(0, at), good.with(at, good[at] ^ 1)]);
  for (const content of [...damaged, Buffer.concat([good, good])]) {
    writeFileSync(file, content);
    await expect(openBackup([file], progress)).rejects.toThrow(Failure);
  }
});

it('keeps the earlier file if an archive arrives cut off without an error, as from kubectl exec', async () => {
  await writeBackup(file, twoClusters, progress);
  const good = readFileSync(file);
  await expect(writeBackup(file, sourceOf(['', gzipSync('base').subarray(0, -1)]), progress)).rejects.toThrow(
    'cut off',
  );
  expect(readFileSync(file)).toEqual(good);
});

it('refuses the backup of a later version', async () => {
  const writer = await BackupWriter.create(file);
  await writer.finish({ ...facts, version: '100.0.0', createdAt: new Date().toISOString() });
  await writer.close();
  await expect(openBackup([file], progress)).rejects.toThrow('is from Tristate 100.0.0');
});
