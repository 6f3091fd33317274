import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, jest } from '@jest/globals';
import { kubeVersionOption } from '#kube/chart-needs.js';
import { CheckoutForTest } from '../../../support/test-all/checkout-for-test.js';
import { gate } from '../../../support/test-all/gate.js';
import { resultsFile, resultsFolder } from '../../../support/test-all/results.js';
import type { Unit } from '../../../support/test-all/unit.js';
import { findHelm, root } from '../tools.js';

jest.setTimeout(120_000);

const image = `example.org/tristate:0.11.0@sha256:${'a'.repeat(64)}`;

/** Runs the release in a folder whose commit has passed these units. */
function release(passed: readonly Unit[], ...args: string[]) {
  const checkout = new CheckoutForTest();
  const attempt = { commit: checkout.firstCommit, outcome: 'passed', durationMs: 1 };
  mkdirSync(path.join(checkout.folder, resultsFolder));
  const lines = passed.map(({ name }) => JSON.stringify({ ...attempt, unit: name, log: name }));
  checkout.write(resultsFile, lines.join('\n'));
  const command = [path.join(root, 'bootstrap/scripts/release.mjs'), '--image', image, ...args];
  const { status, stdout, stderr } = spawnSync(process.execPath, command, {
    cwd: checkout.folder,
    encoding: 'utf8',
  });
  return { status, output: stdout + stderr };
}

it('a release is refused until each unit of the gate has passed', () => {
  expect(release(gate.slice(1))).toEqual({
    status: 1,
    output: expect.stringMatching(/Never ran:\n +ci\/lint\n.*has not passed the gate/s),
  });
});

it('a release is a signed package whose image is fixed by its digest', () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'tristate-gpg-'));
  const keyring = path.join(folder, 'keyring');
  const gpg = (...args: string[]): Buffer =>
    execFileSync(
      'gpg',
      ['--homedir', folder, '--batch', '--passphrase', '', '--pinentry-mode', 'loopback', ...args],
      {
        stdio: ['ignore', 'pipe', 'pipe'],
      },
    );
  try {
    gpg('--quick-generate-key', 'tristate-test', 'rsa2048', 'sign', '1d');
    writeFileSync(keyring, gpg('--export-secret-keys', 'tristate-test'));
    expect(release(gate, '--sign', 'tristate-test', '--keyring', keyring)).toEqual({
      status: 0,
      output: expect.stringMatching(/✓ verify/),
    });
    const target = path.join(root, 'dist/release');
    expect(readdirSync(target).sort()).toEqual(['tristate-0.11.0.tgz', 'tristate-0.11.0.tgz.prov']);
    const file = path.join(target, 'tristate-0.11.0.tgz');
    const helm = findHelm() ?? 'helm';
    expect(execFileSync(helm, ['template', 'shop', file, kubeVersionOption], { encoding: 'utf8' })).toContain(
      `image: ${image}`,
    );
    const names = execFileSync('tar', ['--list', '--file', file], { encoding: 'utf8' }).split('\n');
    expect(names).toEqual(expect.arrayContaining(['tristate/README.md', 'tristate/values.schema.json']));
  } finally {
    if (existsSync(folder)) execFileSync('gpgconf', ['--homedir', folder, '--kill', 'all']);
    rmSync(folder, { recursive: true, force: true });
  }
});
