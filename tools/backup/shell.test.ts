import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { afterEach, beforeEach, expect, it } from '@jest/globals';

import { BackupWriter, readBackupFile } from './backup-file.js';
import { packFiles } from './copy-clusters.js';
import { bash, Shell } from './shell.js';

let folder;

beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'tristate-shell-'))));
afterEach(() => rmSync(folder, { recursive: true }));

/** A connection that exits with 0, and delivers only `bytes` of its first `cuts` outputs. */
function cuttingShell(cuts, bytes) {
  const script = `
    echo >>"$0"
    if [ $(wc -l <"$0") -gt ${cuts} ]; then exec "$@"; fi
    "$@" </dev/null >"$0.out"; head -c ${bytes} "$0.out"`;
  return new Shell({ name: 'pod', prefix: ['sh', '-c', script, join(folder, 'calls')], canLoseOutput: true });
}

const randomArchive = bash('head -c 300000 /dev/urandom | gzip');

it('reads no start-up file of bash', async () => {
  writeFileSync(join(folder, '.bashrc'), 'echo welcome');
  const shell = new Shell({
    name: 'here',
    spawnOptions: { env: { HOME: folder, PATH: process.env['PATH'] } },
  });
  expect(await shell.run(bash('echo only this'))).toBe('only this');
});

it('needs no second transfer if the connection loses only its last kilobytes', async () => {
  expect(await cuttingShell(1, 40_000).run(['echo', '42'])).toBe('42');
});

it('never takes a cut output for the whole output', async () => {
  await expect(cuttingShell(1, 1).run(['echo', '42'])).rejects.toThrow('has lost the end of an output');
});

it('copies an archive again whose end was lost, and keeps only the whole archive', async () => {
  const [shell, file] = [cuttingShell(2, 200_000), join(folder, 'shop.backup')];
  const writer = await BackupWriter.create(file);
  await writer.add(
    '',
    () => shell.stream(randomArchive),
    () => undefined,
  );
  const facts = { place: 'kubernetes', stage: 10, postgresMajor: 18, version: '0.1.0' };
  await writer.finish({ ...facts, createdAt: new Date().toISOString() });
  await writer.close();
  expect((await readBackupFile(file, () => undefined)).clusters).toMatchObject([{ unpackedBytes: 300_000 }]);
  expect(readFileSync(join(folder, 'calls'), 'utf8')).toBe('\n\n\n');
});

it('packs what a link leads to, and refuses a link that leads nowhere', async () => {
  const [server, disk] = [join(folder, 'server'), join(folder, 'disk')];
  for (const path of [join(server, 'pg_tblspc'), disk]) mkdirSync(path, { recursive: true });
  writeFileSync(join(disk, 'segment'), 'the log');
  symlinkSync(disk, join(server, 'pg_wal'));
  const shell = new Shell({ name: 'here' });
  expect(await shell.run(['tar', '-xzOf', '-'], packFiles(shell, server, ['.']))).toBe('the log');
  rmSync(disk, { recursive: true });
  await expect(buffer(packFiles(shell, server, ['.']))).rejects.toThrow('pg_wal leads nowhere');
});
