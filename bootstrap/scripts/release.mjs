// `npm run release`: packages the chart for a registry, with an image fixed by its digest and a signed provenance file.
import { createHash } from 'node:crypto';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';

import { requireNode } from '../shared/node-version.mjs';

requireNode();
const { ensureChartTools } = await import('../install/chart-tools.mjs');
const { root } = await import('../shared/folders.mjs');
const { newProgress } = await import('../shared/progress.mjs');
const { Failure, runCommand, tell } = await import('../shared/run-command.mjs');
const { setUp } = await import('../build/set-up.mjs');

const HELP = `Usage: npm run release -- --image REPOSITORY:TAG@sha256:DIGEST [--sign KEY --keyring FILE]

Writes the package of the chart to dist/release. An installation from it pulls exactly the given image.
The present commit must have passed \`npm run test:all\`.

  --image      the pushed image, with the digest that \`docker push\` prints
  --sign       name of the GPG key that signs the provenance file
  --keyring    secret keys for Helm: gpg --export-secret-keys KEY > FILE
  --passphrase-file  passphrase of the key, if it has one`;

const options = {
  image: { type: 'string' },
  sign: { type: 'string' },
  keyring: { type: 'string' },
  'passphrase-file': { type: 'string' },
  help: { type: 'boolean' },
};

/** @returns the repository, and the tag with its digest */
function readImage(text) {
  const [, repository, tag] =
    /^([a-z0-9][a-z0-9._/:-]*):([\w.-]+@sha256:[0-9a-f]{64})$/.exec(text ?? '') ?? [];
  if (repository === undefined) throw new Failure(`--image must be REPOSITORY:TAG@sha256:DIGEST.\n\n${HELP}`);
  return { repository, tag };
}

/** A copy of the chart whose default image is the released one. */
function copyChart(folder, { repository, tag }) {
  const copy = join(folder, 'tristate');
  cpSync(join(root, 'charts/tristate'), copy, { recursive: true });
  const change = (file, replacements) => {
    let text = readFileSync(join(copy, file), 'utf8');
    for (const [before, after] of replacements) {
      if (!text.includes(before)) throw new Failure(`${file} does not contain ${before}`);
      text = text.replace(before, after);
    }
    writeFileSync(join(copy, file), text);
  };
  change('values.yaml', [
    ['  repository: tristate\n', `  repository: ${repository}\n`],
    ["  tag: ''\n", `  tag: ${tag}\n`],
  ]);
  change('Chart.yaml', [['image: tristate:', `image: ${repository}:${tag} # `]]);
  return copy;
}

async function requireGate() {
  const { gate } = await import('../../dist/tests/support/test-all/gate.js');
  const { printSummary } = await import('../../dist/tests/support/test-all/summary.js');
  if (!printSummary(gate))
    throw new Failure('This commit has not passed the gate. Run `npm run test:all -- --resume`.');
}

async function release(values) {
  const image = readImage(values.image);
  const { sign, keyring } = values;
  if ((sign === undefined) !== (keyring === undefined))
    throw new Failure('--sign and --keyring belong together.');
  const progress = newProgress();
  await setUp(progress);
  await requireGate();
  await ensureChartTools(progress);
  const { findHelm } = await import('../../dist/tests/system/chart/tools.js');
  const target = join(root, 'dist/release');
  rmSync(target, { recursive: true, force: true });
  mkdirSync(target, { recursive: true });
  const folder = mkdtempSync(join(tmpdir(), 'tristate-release-'));
  try {
    const chart = copyChart(folder, image);
    const helm = (...args) => runCommand(findHelm(), args);
    await progress.step('lint', () => helm('lint', '--strict', chart));
    const passphrase = values['passphrase-file'];
    const signature = sign === undefined ? [] : ['--sign', '--key', sign, '--keyring', keyring];
    if (passphrase !== undefined) signature.push('--passphrase-file', passphrase);
    const output = await progress.step('package', () =>
      helm('package', chart, '--destination', target, ...signature),
    );
    const file = /saved it to: (.*\.tgz)/.exec(output)?.[1];
    if (file === undefined) throw new Failure('Helm has not named its package', output);
    if (sign !== undefined) await progress.step('verify', () => helm('verify', file, '--keyring', keyring));
    const digest = createHash('sha256').update(readFileSync(file)).digest('hex');
    console.log(`\n${file}\nsha256:${digest}\n\nPublish it: helm push ${file} oci://REGISTRY/charts`);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

try {
  const { values } = parseArgs({ options });
  if (values.help) console.log(HELP);
  else await release(values);
} catch (error) {
  tell(error);
}
