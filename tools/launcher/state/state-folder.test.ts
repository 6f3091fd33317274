import { createHash } from 'node:crypto';
import { existsSync, rmSync, statSync, writeFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, test } from '@jest/globals';

import { claimRun, findLiveRun, ownProcessId, removeRunRecord, type RunRecord } from './run-record.js';
import { deleteStateFolder, findStateFolder, isInPlace, openStateFolder } from './state-folder.js';
import { newTempFolder } from '../../../tests/support/run/temp-folder.js';

const modeOf = (path: string): number => statSync(path).mode & 0o777;

describe('state folder', () => {
  let folder = '';
  beforeEach(() => {
    folder = newTempFolder('tristate state ');
  });

  test('keeps its id and its secrets, which only the owner can read', () => {
    const first = openStateFolder(folder);
    const token = readFileSync(first.adminTokenPath, 'utf8');
    expect(token).toMatch(/^[0-9a-f]{64}\n$/);
    expect(openStateFolder(folder).id).toBe(first.id);
    expect(readFileSync(join(first.secretsFolder, 'admin-token'), 'utf8')).toBe(token);
    expect(modeOf(first.adminTokenPath)).toBe(0o600);
    expect(modeOf(join(first.secretsFolder, 'token-key'))).toBe(0o600);
    expect(modeOf(first.secretsFolder)).toBe(0o700);
  });

  test('gives each service its own key and the hashes of all keys', () => {
    const { secretsFolder } = openStateFolder(folder);
    const read = (path: string): string => readFileSync(join(secretsFolder, path), 'utf8').trim();
    const keys = ['order', 'coordinator'].map((service) => read(`${service}/service-key`));
    expect(new Set(keys).size).toBe(2);
    const callers = JSON.parse(read('account/callers.json')) as Record<string, string>;
    const hashes = keys.map((key) => createHash('sha256').update(key).digest('hex'));
    expect([callers['order'], callers['coordinator']]).toEqual(hashes);
    for (const key of keys) expect(JSON.stringify(callers)).not.toContain(key);
    expect(modeOf(join(secretsFolder, 'order/service-key'))).toBe(0o600);
    expect(modeOf(join(secretsFolder, 'order'))).toBe(0o700);
    expect(read('account/token-key')).toBe(read('token-key'));
    expect(() => read('order/token-key')).toThrow('ENOENT');
    openStateFolder(folder);
    expect(read('order/service-key')).toBe(keys[0]);
  });

  test('keeps sharing the token key of version 0.1, until that key is deleted', () => {
    const { secretsFolder } = openStateFolder(folder);
    const keysOf = (service: string): string[] =>
      ['token-key', 'token-public-key', 'admin-token'].filter((name) =>
        existsSync(join(secretsFolder, service, name)),
      );
    for (const name of ['session-key', 'token-public-key']) rmSync(join(secretsFolder, name));
    openStateFolder(folder);
    expect([keysOf('order'), keysOf('coordinator')]).toEqual([['token-key'], []]);
    rmSync(join(secretsFolder, 'token-key'));
    openStateFolder(folder);
    expect(keysOf('order')).toEqual(['token-public-key']);
  });

  test('rejects a folder with other files, and deletes only its own files', () => {
    writeFileSync(join(folder, 'letter.txt'), 'dear');
    expect(() => openStateFolder(folder)).toThrow('contains other files');
    rmSync(join(folder, 'letter.txt'));
    const state = openStateFolder(folder);
    writeFileSync(join(folder, 'letter.txt'), 'dear');
    deleteStateFolder(state);
    expect(existsSync(join(folder, 'letter.txt'))).toBe(true);
    expect(findStateFolder(folder)).toBeUndefined();
  });

  test.each(['', '{\n  "id": "4f', '\0\0\0\0', '{}'])(
    'names a damaged identity (%j), and changes nothing',
    (text) => {
      const state = openStateFolder(folder);
      const path = join(folder, 'identity.json');
      writeFileSync(path, text);
      expect(() => findStateFolder(folder)).toThrow(`${path} is damaged`);
      expect(() => openStateFolder(folder)).toThrow(`${path} is damaged`);
      expect(isInPlace(state)).toBe(false);
      expect(readFileSync(path, 'utf8')).toBe(text);
    },
  );

  test('accepts one launcher at a time, and the next one after its end', () => {
    const state = openStateFolder(folder);
    const record: RunRecord = {
      launcher: ownProcessId(),
      phase: 'starting',
      stage: 10,
      url: 'http://localhost:8080',
      processes: [],
    };
    expect(claimRun(state, record)).toBe(true);
    expect(claimRun(state, record)).toBe(false);
    expect(findLiveRun(state)).toEqual(record);
    removeRunRecord(state);
    expect(claimRun(state, { ...record, launcher: { pid: process.pid, startTime: 'long ago' } })).toBe(true);
    expect(findLiveRun(state)).toBeUndefined();
  });
});
