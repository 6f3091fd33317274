import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { packChanges, qualifiedName, unpackImage, writeArchive } from './image-archive.js';

const folder = mkdtempSync(join(tmpdir(), 'tristate-archive-'));
afterAll(() => rmSync(folder, { recursive: true }));
const list = (input, flags = '-tf') =>
  execFileSync('tar', [flags, '-'], { input, encoding: 'utf8' }).trim().split('\n');
const layerOf = (text) =>
  packChanges(
    new Map([
      ['a/new.sql', Buffer.from(text)],
      ['a/old.sql', undefined],
    ]),
  );

describe('an image archive', () => {
  it('has a reproducible layer that everyone can read, and that deletes removed files', async () => {
    const layer = await layerOf('one');
    expect(list(layer, '-tvf').map((line) => line.replace(/ .* /, ' '))).toEqual([
      'drwxr-xr-x app/',
      'drwxr-xr-x app/a/',
      '-rw-r--r-- app/a/new.sql',
      '-rw-r--r-- app/a/.wh.old.sql',
    ]);
    expect(await layerOf('one')).toEqual(layer);
  });

  it('differs from the whole archive only by the layers of its base', async () => {
    const [file, layersFolder] = [join(folder, 'image.tar'), join(folder, 'base')];
    const empty = { config: { rootfs: { diff_ids: [] } }, layers: [] };
    await writeArchive(file, { image: empty, names: ['base:1'], changes: await layerOf('one') });
    const contents = {
      image: await unpackImage(file, layersFolder),
      names: ['shop:1'],
      changes: await layerOf('two'),
    };
    await writeArchive(file, contents);
    const thin = list(readFileSync(file));
    await writeArchive(file, { ...contents, layersFolder });
    expect(list(readFileSync(file))).toEqual([contents.image.layers[0].path, ...thin]);
    const { config, layers } = await unpackImage(file, join(folder, 'whole'));
    expect(config.rootfs.diff_ids).toEqual([layers[0].descriptor.digest, layers[1].descriptor.digest]);
  });

  it.each([
    ['tristate:1', 'docker.io/library/tristate:1'],
    ['team/tristate:1', 'docker.io/team/tristate:1'],
    ['localhost/tristate:1', 'localhost/tristate:1'],
    ['m.example:5000/tristate:1', 'm.example:5000/tristate:1'],
  ])('names %s as %s', (name, qualified) => {
    expect([qualifiedName(name), qualifiedName(qualified)]).toEqual([qualified, qualified]);
  });
});
