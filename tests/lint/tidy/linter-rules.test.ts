import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeAll, describe, expect, it } from '@jest/globals';
import { root } from '#bootstrap/shared/folders.mjs';
import { newTempFolder } from '../../support/run/temp-folder.js';

const core = 'packages/protocols/commit';
const lines = (count: number): string => 'run();\n'.repeat(count);

/** Folder, source, and the rule that rejects it there, if any. */
const examples = [
  ['services/order', 'run(process.env.URL);', 'no-process-env'],
  ['packages/service-kit/http', "run(process.env['URL']);", 'no-process-env'],
  ['packages/service-kit/config', 'run(process.env);', undefined],
  ['tools/cli', 'console.log(process.env.HOME);', undefined],
  ['services/order', "console.log('up');", 'no-console'],
  ['packages/service-kit/http', 'console.error(1);', 'no-console'],
  ['services/order', "run(require('node:fs'));", 'no-require-imports'],
  ['services/order', "import fs from 'fs'; run(fs);", 'prefer-node-protocol'],
  ['packages/service-kit/process', 'await run(Date.now(), Math.random());', undefined],
  [core, 'run(Date.now());', 'no-restricted-globals'],
  [core, 'run(new Date());', 'no-restricted-globals'],
  [core, 'run(crypto.randomUUID());', 'no-restricted-globals'],
  [core, 'setTimeout(run, 10);', 'no-restricted-globals'],
  [core, 'run(Math.random());', 'no-restricted-properties'],
  [core, 'export const step = async () => 1;', 'no-async-await'],
  [core, 'export class Saga { async step() { run(); } }', 'no-async-await'],
  [core, "import 'node:crypto';", 'no-restricted-imports'],
  [core, "import 'zod';", 'no-restricted-imports'],
  [core, "import './messages.js';", undefined],
  ['packages/channel', "import 'zod';", 'no-restricted-imports'],
  ['packages/channel', "import 'node:net';", undefined],
  ['bootstrap', "import 'zod';", 'no-restricted-imports'],
  ['services/order', lines(401), 'max-lines'],
  ['services/order', lines(400), undefined],
  [core, lines(401), undefined],
  ['services/order', `export function long() {\n${lines(69)}}`, 'max-lines-per-function'],
  ['services/order', `export function long() {\n${lines(68)}}`, undefined],
].map(([folder, source = '', rule], index) => ({
  file: `${folder}/example-${index}.ts`,
  source,
  start: source.slice(0, 40).replaceAll('\n', ' '),
  rules: rule === undefined ? [] : [rule],
}));

// A pattern that matches no file would switch a rule off unnoticed.
describe("the linter's configuration", () => {
  let diagnostics: { filename: string; code: string }[];
  beforeAll(() => {
    const folder = newTempFolder();
    const withoutTypes = readFileSync(join(root, '.oxlintrc.json'), 'utf8').replace(/"options": .*/, '');
    writeFileSync(join(folder, '.oxlintrc.json'), withoutTypes);
    copyFileSync(join(root, '.oxlintrc.exempt.json'), join(folder, '.oxlintrc.exempt.json'));
    for (const { file, source } of examples) {
      mkdirSync(dirname(join(folder, file)), { recursive: true });
      writeFileSync(join(folder, file), source);
    }
    const { stdout } = spawnSync(join(root, 'node_modules/.bin/oxlint'), ['--format=json'], { cwd: folder });
    rmSync(folder, { recursive: true });
    ({ diagnostics } = JSON.parse(stdout.toString()));
  });

  it.each(examples)('reports $rules for $file: $start', ({ file, rules }) => {
    const codes = diagnostics.filter(({ filename }) => filename === file).map(({ code }) => code);
    expect(codes.map((code) => /\((.*)\)/.exec(code)?.[1])).toEqual(rules);
  });
});
