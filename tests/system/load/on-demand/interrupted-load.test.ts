import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { beforeEach, expect, jest, test } from '@jest/globals';
import { repositoryRoot } from '#launcher/repository.js';
import { newTempFolder } from '../../../support/run/temp-folder.js';

jest.setTimeout(60_000);

const rate = 50;
let folder: string;
beforeEach(() => void (folder = newTempFolder()));

/** Runs a long load, and presses Ctrl-C at its 60th request. As on a terminal, the signal reaches the workers too. */
async function interruptLoad(warmUp: string) {
  let served = 0;
  const server = createServer((request, response) => {
    response.end('ok');
    if (request.url === '/a' && ++served === 60) process.kill(-Number(child.pid), 'SIGINT');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const reports = ['csv', 'log', 'html'].flatMap((kind) => [`--${kind}`, join(folder, kind)]);
  const line = `load --url :${port} --get /a --rate ${rate} --duration 50s --warm-up ${warmUp} --json`;
  const args = ['bootstrap/cli.mjs', ...line.split(' '), ...reports];
  const child = spawn(process.execPath, args, { cwd: repositoryRoot, detached: true });
  const ended = Promise.all([text(child.stdout), text(child.stderr), once(child, 'exit')]);
  const [stdout, stderr, [exitCode]] = await ended;
  server.close();
  return { stdout, stderr, exitCode, served };
}

test('Ctrl-C ends a load with the figures and the reports of the time until then', async () => {
  const { stdout, stderr, exitCode, served } = await interruptLoad('0');
  expect(exitCode).toBe(130);
  expect(stderr).toMatch(/Interrupted after [\d.]+ s/);
  const { interrupted, outcomes, errors } = JSON.parse(stdout);
  expect([interrupted, errors.total]).toEqual([true, 0]);
  expect(outcomes.success).toBeGreaterThan(0);
  expect(outcomes.success).toBeLessThanOrEqual(served);
  const rows = (kind: string): number =>
    readFileSync(join(folder, kind), 'utf8').trim().split('\n').length - 1;
  expect(rows('log')).toBe(outcomes.success);
  expect(rows('csv')).toBeLessThan(50);
  expect(readFileSync(join(folder, 'html'), 'utf8')).toContain('<svg');
});

test('Ctrl-C in the warm-up says that there is no report', async () => {
  const { stdout, stderr, exitCode } = await interruptLoad('30s');
  expect([exitCode, stdout, existsSync(join(folder, 'csv'))]).toEqual([130, '', false]);
  expect(stderr).toContain('before the measurement began');
});
