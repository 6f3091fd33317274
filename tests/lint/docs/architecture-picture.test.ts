import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { repositoryRoot } from '#launcher/repository.js';

const read = (file: string): string => readFileSync(join(repositoryRoot, file), 'utf8');
const english = read('docs/pictures/architecture.svg');
const chinese = read('docs/pictures/architecture.zh-CN.svg');

test("the README's picture has one card for each instance of the default shop", () => {
  const { services, store, postgres } = parse(read('charts/tristate/values.yaml'));
  const instances = Object.entries<{ replicas: number }>({ ...services, store })
    .map(([name, { replicas }]) => [name, replicas])
    .filter(([, replicas]) => replicas !== 0);
  const cards = [...english.matchAll(/<g [^>]*id="([\w-]+)">(.*?)<\/g>/gs)].map(([, name, group = '']) => [
    name,
    group.match(/<rect/g)?.length,
  ]);
  expect(Object.fromEntries(cards)).toEqual(Object.fromEntries(instances));
  expect(english.match(/>replica</g)).toHaveLength(postgres.replicas);
});

test('the Chinese picture differs only in its words', () => {
  const shapesOf = (svg: string) => svg.replace(/ lang="[\w-]+"/, '').match(/<style>.*<\/style>|<[^>]+>/gs);
  expect(shapesOf(chinese)).toEqual(shapesOf(english));
});
