import { readFileSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import { readFrontDoorConfig } from './front-door-config.js';
import { readTransportConfig } from './transport-config.js';
import { findUnknownVariables } from './unknown-variables.js';

it('refuses a variable that nothing reads, and suggests a similar name', () => {
  expect(() => readTransportConfig({}, { TRISTATE_LOG_LEVL: 'debug' })).toThrow(
    'TRISTATE_LOG_LEVL: unknown variable; did you mean TRISTATE_LOG_LEVEL?',
  );
  expect(() => readFrontDoorConfig({ TRISTATE_REGISTRY_URL: 'http://registry' })).toThrow(
    'TRISTATE_REGISTRY_URL: unknown variable',
  );
});

it('accepts each variable that the manual lists for the tools and the processes', () => {
  const page = readFileSync('docs/reference/variables.md', 'utf8').replace(
    /## Docker Compose[^]*?(?=## )/,
    '',
  );
  const names = page.match(/(?<=^\| `)TRISTATE_\w+/gm);
  expect(findUnknownVariables(Object.fromEntries(names.map((name) => [name, ''])))).toEqual([]);
});

it.each([
  ['docker-compose.yml', /(?<=^ +)TRISTATE_\w+(?=:)/gm],
  ['charts/tristate/templates/_environment.tpl', /TRISTATE_\w+/g],
  ['tools/launcher/servers/services.ts', /TRISTATE_\w+(?=:)/g],
])('accepts each variable that %s gives to a process', (file, pattern) => {
  const names = readFileSync(file, 'utf8').match(pattern);
  expect(findUnknownVariables(Object.fromEntries(names.map((name) => [name, ''])))).toEqual([]);
});
