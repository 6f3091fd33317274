import { expect, it } from '@jest/globals';
import { describeDifferences } from './differences.js';

const service = (name, ...lines) => ['---', 'kind: Service', `  name: ${name}`, ...lines, ''].join('\n');

it('lists changed, unchanged and new objects in their order, and leaves out removed objects', () => {
  const base = service('same', 'a') + service('changed', 'a', 'b', 'c') + service('removed');
  const rendered = service('changed', 'a', 'B', 'c', 'd') + service('same', 'a') + service('new');
  expect(describeDifferences(base, rendered).split(/^= /m).slice(1)).toEqual([
    'Service changed\n@ 5\n-b\n+B\n@ 7\n+d\n',
    'Service same\n',
    'Service new\n@ 1\n+---\n+kind: Service\n+  name: new\n+\n',
  ]);
});
