import { readFileSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import { repositoryRoot } from '#launcher/repository.js';
import { listPublicModules } from './read-imports.js';
import { readSurface } from './read-surface.js';
import { recordedSurface, withoutAnnounced } from './recorded-surface.js';

it('keeps each public name of the last release, or names its successor in upgrading.md', async () => {
  const current = new Set(await readSurface(repositoryRoot));
  const recorded = recordedSurface();
  for (const kind of ['command', 'route', 'value', 'variable', 'metric', 'script', 'import'])
    expect(recorded.filter((name) => name.startsWith(kind)).length).toBeGreaterThan(5);
  expect(withoutAnnounced(recorded.filter((name) => !current.has(name)))).toEqual([]);
});

it('does not take a successor for a removed name', () => {
  expect(withoutAnnounced(['import requireDatabase', 'import Database'])).toEqual(['import Database']);
});

it('has a public module for each class that the guide offers for injection', () => {
  const [offer] = /You can inject .*/.exec(readFileSync('docs/guide/add-a-service.md', 'utf8'));
  const texts = [...listPublicModules(repositoryRoot).values()]
    .map((file) => readFileSync(file, 'utf8'))
    .join('');
  const classes = offer.match(/(?<=`)[A-Z]\w+(?=`)/g);
  expect(
    classes.filter((name) => !new RegExp(`^export (abstract )?class ${name}\\b`, 'm').test(texts)),
  ).toEqual([]);
});
