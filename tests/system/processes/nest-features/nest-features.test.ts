/** An added service is ordinary Nest: the chapters of Nest's manual, in one process without a shop. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import * as nest from '@nestjs/common';
import { errorCodes } from '#contract/errors/codes.js';
import { promisesNoEffect } from '#contract/errors/outcome.js';
import { repositoryRoot } from '#launcher/repository.js';
import { newTempFolder } from '../../../support/run/temp-folder.js';
import { startService } from './start-service.js';

const compiled = 'dist/tests/system/processes/nest-features/main.js';

/** Bundles the service as the build bundles the shop's own services, and returns the file to run. */
function bundle(): string {
  const folder = 'dist/bundle-of-tests/services';
  const script = `import { bundleServices } from './bootstrap/build/bundle.mjs';
    await bundleServices({ 'cats/main': '${compiled}' }, '${folder}', () => true);`;
  execFileSync(process.execPath, ['--input-type=module', '--eval', script], { cwd: repositoryRoot });
  return `${folder}/cats/main.js`;
}

const builtInExceptions = Object.entries(nest).filter(
  ([, value]) => value?.prototype instanceof nest.HttpException,
);

describe.each([
  ['as modules', () => compiled],
  ['as a bundle', bundle],
])('an added service %s', (_, program) => {
  let service;
  beforeAll(async () => {
    service = await startService(program());
  });
  afterAll(async () => {
    service?.child.kill('SIGKILL');
    await service?.closed;
  });

  /** @param path below /api/cats, unless it begins with a slash. With `json`, the request is a POST. */
  async function call(path: string, { json, headers, ...init }: Record<string, unknown> = {}) {
    const post = json !== undefined && { method: 'POST', body: json === '' ? '' : JSON.stringify(json) };
    const response = await fetch(new URL(path, `${service.url}/api/cats/`), {
      redirect: 'manual',
      headers: { ...(post && { 'content-type': 'application/json' }), ...headers },
      ...post,
      ...init,
    });
    const text = await response.text();
    const body = response.headers.get('content-type')?.includes('json') ? JSON.parse(text) : text;
    return { status: response.status, headers: Object.fromEntries(response.headers), body, text };
  }

  const problem = (status: number, code: string, members = {}) => ({
    status,
    headers: { 'content-type': 'application/problem+json; charset=utf-8', 'x-served-by': 'cats-1' },
    body: { type: `urn:tristate:problem:${code}`, status, code, ...members },
  });

  describe('has controllers', () => {
    it.each([
      [
        'parameters, @HttpCode and @Header',
        'routes/parts/7?tag=a&tag=b',
        { json: { name: 'Tom' }, headers: { 'x-colour': 'grey' } },
        {
          status: 202,
          headers: { 'cache-control': 'no-store' },
          body: { id: '7', tag: ['a', 'b'], name: 'Tom', colour: 'grey', ip: '127.0.0.1' },
        },
      ],
      ['an empty body', 'routes/parts/7', { json: '' }, { text: '{"id":"7","ip":"127.0.0.1"}' }],
      ['a wildcard', 'routes/any/a/b', { method: 'PATCH' }, { body: { method: 'PATCH', rest: 'a/b' } }],
      ['@Redirect', 'routes/redirect', {}, { status: 301, headers: { location: '/first' } }],
      ['a computed redirect', 'routes/redirect?url=/b', {}, { status: 302, headers: { location: '/b' } }],
      ['@Res', 'routes/reply', {}, { status: 206, body: { by: 'reply' } }],
      ['an observable', 'routes/passthrough', {}, { status: 203, body: { by: 'observable' } }],
      ['StreamableFile', 'routes/file', {}, { headers: { 'content-type': 'text/csv' }, body: 'a,b' }],
      ['@Sse', 'routes/events', {}, { body: expect.stringContaining('data: purr') }],
      ['@Version', 'routes/version', { headers: { 'x-version': '2' } }, { body: { version: 2 } }],
      ['@HostParam', 'hosts', {}, { body: { first: '127' } }],
    ])('with %s', async (_feature, path, request, expected) => {
      expect(await call(path, request)).toMatchObject(expected);
    });

    it("whose messages to Nest's Logger reach the log", async () => {
      const { headers } = await call('routes/log');
      const expected = {
        level: 'info',
        context: 'RoutesController',
        correlationId: headers['x-correlation-id'],
      };
      expect(await service.logged("fed: 'Tom'")).toMatchObject(expected);
    });
  });

  describe('has providers', () => {
    it('of every kind, from dynamic, global and lazy modules, under their own class names', async () => {
      expect((await call('providers')).body).toEqual({
        cycle: 'Tom',
        names: ['Owners', 'Health'],
        inquirer: 'ProvidersController',
        lazy: 'long',
        hasMetrics: true,
        meal: 'fish',
        absent: 'default',
      });
    });

    it('in properties', async () => {
      expect((await call('providers/property')).body).toEqual({ name: 'Tom' });
    });

    it('for each request', async () => {
      const responses = await Promise.all(['a', 'b'].map((id) => call(`providers/scope?id=${id}`)));
      expect(responses.map(({ body }) => body)).toEqual([{ id: 'a' }, { id: 'b' }]);
    });
  });

  describe('answers an exception', () => {
    it.each(builtInExceptions)('with the status and the message of %s', async (name, Exception) => {
      const status = new Exception().getStatus();
      for (const response of ['No milk', { message: 'No milk', bowl: 2 }]) {
        const answer = await call(`errors/class/${name}`, { json: { response } });
        const members = { detail: 'No milk', ...(response.bowl && { bowl: 2 }) };
        expect(answer).toMatchObject(problem(status, answer.body.code, members));
        expect(promisesNoEffect(answer.body.code)).toBe(false);
      }
    });

    it('in the same format as the errors of the shop', async () => {
      expect((await call('errors/class/ConflictException', { json: { response: 'No milk' } })).body).toEqual({
        type: 'urn:tristate:problem:conflict',
        title: 'Conflict',
        status: 409,
        code: 'conflict',
        detail: 'No milk',
      });
    });

    it.each([
      [{ response: 'Wait', status: 429 }, 'too-many-requests', { detail: 'Wait' }],
      [{ response: 'Odd', status: 499 }, 'status-499', { detail: 'Odd' }],
      [{ response: { status: 1, error: 'No' }, status: 403 }, 'forbidden', { detail: 'No', error: 'No' }],
      [
        { response: ['a', 'b'], status: 422 },
        'unprocessable-entity',
        { detail: 'a; b', message: ['a', 'b'] },
      ],
      [{ response: { code: 'no-milk' }, status: 409 }, 'no-milk', {}],
      [{ response: 'No', status: 409, options: { errorCode: 'NO_MILK' } }, 'NO_MILK', { detail: 'No' }],
      [{ response: null, status: 410 }, 'gone', {}],
      ...Object.keys(errorCodes)
        .filter(promisesNoEffect)
        .map((code) => [{ response: { code }, status: 503 }, 'service-unavailable', {}]),
    ])('%j with the code %s', async (json, code, members) => {
      expect(await call('errors', { json })).toMatchObject(problem(json.status, code, members));
    });

    it.each([
      ['custom', problem(410, 'gone', { detail: 'All nine are used' })],
      ['plain', problem(409, 'conflict', { detail: 'No milk' })],
      ['hidden', problem(503, 'service-unavailable')],
      ['foreign', problem(503, 'service-unavailable')],
      ['bug', problem(500, 'internal')],
      ['wrapped', problem(500, 'internal')],
      ['unserializable', problem(500, 'internal')],
    ])('without internals: %s', async (name, expected) => {
      const answer = await call(`errors/thrown/${name}`);
      expect(answer).toMatchObject(expected);
      expect(answer.text).not.toMatch(/secret|BigInt/);
    });

    it('with an impossible status as an internal error', async () => {
      expect(await call('errors', { json: { response: 'x', status: 42 } })).toMatchObject(
        problem(500, 'internal'),
      );
    });

    it('by breaking a response that has begun', async () => {
      await expect(call('errors/late')).rejects.toThrow(/terminated|fetch failed/);
      expect((await call('/healthz')).status).toBe(200);
    });

    it.each([
      ['APP_FILTER', 'errors/thrown/hairball', {}, { status: 418, body: { by: 'global filter' } }],
      ['@UseFilters', 'errors/filtered', {}, { status: 409, body: { by: 'route filter' } }],
      ['@Catch()', 'errors/thrown/bug', { 'x-catch': '' }, { body: { by: 'filter of everything' } }],
      [
        'BaseExceptionFilter',
        'errors/inherited',
        {},
        { ...problem(401, 'unauthenticated'), headers: { 'x-filter': 'seen' } },
      ],
    ])('through %s', async (_feature, path, headers, expected) => {
      expect(await call(path, { headers })).toMatchObject(expected);
    });

    it.each([
      ['providers/property/own', { headers: { 'x-catch': '' } }, problem(401, 'unauthenticated')],
      ['enhancers/schema', { json: {}, headers: { 'x-catch': '' } }, problem(400, 'validation-failed')],
      ['enhancers/schema', { json: '' }, problem(400, 'invalid-json')],
      ['enhancers/schema', { json: 'x'.repeat(70_000) }, problem(413, 'body-too-large')],
      ['unknown', {}, problem(404, 'not-found')],
      ['/unknown', {}, problem(404, 'not-found')],
    ])('of the shop with its own code: %s, case %#', async (path, request, expected) => {
      expect(await call(path, request)).toMatchObject(expected);
    });
  });

  it.each([
    [
      'built-in pipes',
      'pipes/7?ages=1,2&fur=long&lives=9',
      {},
      { body: { id: 7, fed: false, ages: [1, 2], fur: 'long', lives: 9 } },
    ],
    [
      'a pipe that refuses',
      'pipes/7?fur=blue',
      {},
      problem(400, 'bad-request', { detail: expect.stringContaining('enum') }),
    ],
    ['the status of a pipe', 'pipes/7?chip=1', {}, problem(406, 'not-acceptable')],
    [
      'a valid DTO',
      'class',
      { json: { name: 'Tom', collar: { size: 1 }, other: 1 } },
      { text: '{"cat":{"name":"Tom","collar":{"size":1}},"class":"NewCat"}' },
    ],
    [
      'an invalid DTO',
      'class',
      { json: { collar: {} } },
      problem(400, 'bad-request', {
        message: ['name must be a string', 'collar.size must be an integer number'],
      }),
    ],
    ['a guard that refuses', 'roles?role=dog', {}, problem(403, 'forbidden')],
    [
      'Reflector and an interceptor',
      'roles?role=vet',
      {},
      { body: { data: 'welcome', by: 'EnhancersController.roles' } },
    ],
    ['the operators of rxjs', 'slow', {}, problem(408, 'request-timeout', { detail: 'Too slow' })],
    ['ClassSerializerInterceptor', 'serialized', {}, { text: '{"name":"Tom"}' }],
    ['middleware', 'serialized', {}, { headers: { 'x-middleware': 'cats' } }],
    ['a route without the middleware', 'roles?role=vet&refuse', {}, { status: 200 }],
    [
      'middleware that throws',
      'serialized?refuse',
      {},
      problem(429, 'too-many-requests', { detail: 'Slow down' }),
    ],
  ])('supports %s', async (_feature, path, request, expected) => {
    expect(await call(`enhancers/${path}`, request)).toMatchObject(expected);
  });

  it.each([
    ['APP_GUARD', { 'x-guard-key': 'wrong' }, problem(403, 'forbidden')],
    ['APP_INTERCEPTOR', { 'x-envelope': '' }, { body: { data: { name: 'Tom' } } }],
    ['middleware for all routes', { 'x-module-key': 'wrong' }, problem(401, 'unauthenticated')],
    ['app.use', { 'x-app-key': 'wrong' }, problem(401, 'unauthenticated', { detail: 'Wrong x-app-key' })],
  ])('applies %s to its own routes, but not to those of the process', async (_feature, headers, expected) => {
    expect(await call('providers/property', { headers })).toMatchObject(expected);
    expect((await call('/healthz', { headers })).body).toEqual({ status: 'alive' });
    expect((await call('/readyz', { headers })).body.status).toBe('ready');
    expect((await call('/metrics', { headers })).text).toContain('# TYPE');
    expect(await call('/gate', { headers, json: {} })).toMatchObject(
      problem(401, 'unauthenticated', { detail: expect.stringContaining('admin token') }),
    );
  });

  it('calls the hooks of the shutdown', async () => {
    service.child.kill('SIGTERM');
    expect(await service.logged('asleep')).toMatchObject({ context: 'ProvidersModule' });
    expect(await service.closed).toEqual([0, null]);
  });
});

it('runs imports that have no ending', () => {
  const folder = newTempFolder();
  mkdirSync(join(folder, 'dto'));
  writeFileSync(join(folder, 'dto/index.ts'), '');
  const source = (cats: string, dto: string) =>
    [
      `import { Cats } from '${cats}';`,
      `export {\n  Dto,\n} from '${dto}';`,
      `import '${cats}';`,
      "const url = './dto';",
    ].join('\n');
  const script = `import { addImportEndings } from './bootstrap/build/compile.mjs';
    process.stdout.write(addImportEndings(...process.argv.slice(1)));`;
  const args = [
    '--input-type=module',
    '--eval',
    script,
    source('./cats.service', './dto'),
    join(folder, 'main.ts'),
  ];
  expect(execFileSync(process.execPath, args, { cwd: repositoryRoot, encoding: 'utf8' })).toBe(
    source('./cats.service.js', './dto/index.js'),
  );
});
