import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { parse } from 'yaml';
import { listFiles, root } from '#bootstrap/shared/folders.mjs';

const read = (path) => readFileSync(join(root, path), 'utf8');

it('the workflows start only scripts that load in a fresh clone, which has no build', () => {
  const scripts = listFiles('.github/workflows', '.yml').flatMap((path) =>
    [...read(path).matchAll(/\bnode (\S+\.m?js)\b/g)].map(([, script]) => script),
  );
  expect(scripts.length).toBeGreaterThan(0);
  const needsBuild = (script) => script.startsWith('dist/') || /^import .*'\.\.\/dist\//m.test(read(script));
  expect(scripts.filter(needsBuild)).toEqual([]);
});

it('each installation of packages in the image can use the mirror, and Compose passes all build arguments', () => {
  const dockerfile = read('Dockerfile').replaceAll('\\\n', '');
  const installing = dockerfile.split(/^FROM /m).filter((stage) => stage.includes('npm ci'));
  expect(installing.length).toBeGreaterThan(0);
  // A Dockerfile stage sees a global build argument only if the stage declares that argument again.
  for (const stage of installing)
    expect(stage).toMatch(/^ARG TRISTATE_NPM_MIRROR\n[^]*^RUN npm ci .*--registry="\$TRISTATE_NPM_MIRROR"/m);
  const declared = [...dockerfile.matchAll(/^ARG (\w+)=/gm)].map(([, name]) => name);
  expect(Object.keys(parse(read('docker-compose.yml')).services.secrets.build.args)).toEqual(declared);
});
