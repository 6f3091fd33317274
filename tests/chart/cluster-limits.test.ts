import { expect, it } from '@jest/globals';
import { objectsOf, render } from './render.js';

it('a long release name gives StatefulSets that can have pods, and addresses that lead to them', () => {
  const fullname = 'x'.repeat(40);
  const rendered = render(undefined, `fullnameOverride="${fullname}"`);
  const sets = objectsOf(rendered).filter(({ kind }) => kind === 'StatefulSet');
  const names = sets.map(({ metadata }) => metadata.name);
  expect(names.filter((name) => name.length > 52)).toEqual([]);
  expect(names).toContain(`${fullname}-postgres`);
  const hosts = sets.map(({ metadata, spec }) => `${metadata.name}-1.${String(spec?.['serviceName'])}`);
  expect(new Set(rendered.match(/xxx[\w-]+-1\.xxx[\w-]+/g))).toEqual(new Set(hosts));
});

it('all volumes can have the minimum size of a storage class', () => {
  const sizes = ['size', 'storeSize', 'failoverSize'].map((key) => `persistence.${key}="20Gi"`);
  const rendered = render(undefined, 'persistence.enabled=true', ...sizes);
  expect(rendered.match(/(?<= storage: ")\w+/g)).toEqual(['20Gi', '20Gi', '20Gi']);
});
