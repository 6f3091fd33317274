import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { builtInDeclarations } from '#contract/declarations.js';
import { repositoryRoot } from '#launcher/repository.js';
import { includesRoute } from './evidence.js';
import { listPublicRoutes, routeChecks } from './route-steps.js';

const checked = [...new Set(routeChecks.map(({ route }) => route))];
const declared = Object.values(builtInDeclarations)
  .flatMap(({ routes = [] }) => routes)
  .filter((route) => !route.startsWith('/control'));

test('every public operation of the OpenAPI document has a step', () => {
  const document = JSON.parse(readFileSync(join(repositoryRoot, 'dist/openapi.json'), 'utf8'));
  // The document does not describe itself.
  const routes = [...listPublicRoutes(document), 'GET /api/docs', 'GET /api/openapi.json'];
  expect(checked.toSorted()).toEqual(routes.toSorted());
});

test('every declared public route has a step, and every step has a declared route', () => {
  expect(declared.filter((one) => !checked.some((route) => includesRoute(one, route)))).toEqual([]);
  expect(checked.filter((route) => !declared.some((one) => includesRoute(one, route)))).toEqual([]);
});
