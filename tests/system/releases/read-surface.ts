import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Command } from 'commander';
import type { Metrics } from '#service-kit/metrics/metrics.js';
import { valueAt } from '#launcher/plan/values/mapping.js';
import { readImports } from './read-imports.js';

/** The commit of 0.10.0. Each run of CI opens data that this release has written. */
export const lastRelease = '557ede6b';
/** The commits of all releases, from the first 0.1.0. Each has written data that must still open. */
export const releases = [
  '359437f',
  'c4cd0cb',
  '350614b3',
  '7acfcf37',
  '0342a919',
  '97919d07',
  '0884aa92',
  '5b2416ae',
  '145a338c',
  '5b570110',
  lastRelease,
];

/** The public names of a built checkout, one in a line. */
export async function readSurface(root: string): Promise<string[]> {
  const readJson = (file: string): unknown => JSON.parse(readFileSync(join(root, file), 'utf8'));
  const { newProgram } = (await load(root, 'tools/cli/all-commands.js')) as {
    newProgram: () => Command;
  };
  const schema = readJson('charts/tristate/values.schema.json') as Schema;
  const { scripts } = readJson('package.json') as { scripts: object };
  const names = [
    ...Object.keys(scripts).map((name) => `script ${name}`),
    ...ofCommand(newProgram(), 'command'),
    ...ofApi(readJson('dist/openapi.json') as Api),
    ...fieldsOf(schema, schema).map((field) => `value ${field.slice(1).replace('.', ' .')}`),
    ...variablesOf(root),
    ...(await metricsOf(root)),
    ...readImports(root),
  ];
  return [...new Set(names)].sort();
}

function load(root: string, file: string): Promise<unknown> {
  return import(pathToFileURL(join(root, 'dist', file)).href);
}

function ofCommand(command: Command, at: string): string[] {
  return [
    ...command.options.flatMap(({ long, short, argChoices = [] }) => [
      ...[long, short].filter(Boolean).map((flag) => `${at} ${flag}`),
      ...argChoices.map((choice) => `${at} ${long} ${choice}`),
    ]),
    ...command.registeredArguments.flatMap(({ argChoices = [] }) =>
      argChoices.map((choice) => `${at} ${choice}`),
    ),
    ...command.commands.flatMap((inner) =>
      [inner.name(), ...inner.aliases()].flatMap((name) => [
        `${at} ${name}`,
        ...ofCommand(inner, `${at} ${name}`),
      ]),
    ),
  ];
}

interface Schema {
  readonly $ref?: string;
  readonly properties?: Record<string, Schema>;
  readonly additionalProperties?: Schema | boolean;
  readonly items?: Schema;
  readonly enum?: readonly (string | number)[];
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly allOf?: readonly Schema[];
}

/** Paths of the fields, and their choices: `.items[].status`, `.items[].status=PENDING`. */
function fieldsOf(node: Schema | boolean | undefined, document: object): string[] {
  if (typeof node !== 'object') return [];
  const below = (prefix: string, inner: Schema | boolean | undefined): string[] =>
    fieldsOf(inner, document).map((field) => prefix + field);
  const { $ref, properties = {}, anyOf = [], oneOf = [], allOf = [] } = node;
  const referred =
    $ref === undefined ? [] : [valueAt(document, $ref.slice(2).replaceAll('/', '.')) as Schema];
  return [
    ...[...referred, ...anyOf, ...oneOf, ...allOf].flatMap((inner) => below('', inner)),
    ...Object.entries(properties).flatMap(([key, inner]) => [`.${key}`, ...below(`.${key}`, inner)]),
    ...below('[]', node.items),
    ...below('.*', node.additionalProperties),
    ...(node.enum ?? []).map((choice) => `=${choice}`),
  ];
}

interface Body {
  readonly content?: Record<string, { readonly schema?: Schema }>;
}

interface Operation {
  readonly parameters?: readonly { readonly name: string; readonly in: string }[];
  readonly requestBody?: Body;
  readonly responses: Record<string, Body>;
}

interface Api {
  readonly paths: Record<string, Record<string, Operation>>;
}

function ofApi(api: Api): string[] {
  const ofBody = (kind: string, body: Body | undefined): string[] =>
    Object.values(body?.content ?? {}).flatMap(({ schema }) =>
      fieldsOf(schema, api).map((field) => `${kind} ${field}`),
    );
  return Object.entries(api.paths).flatMap(([path, operations]) =>
    Object.entries(operations).flatMap(([method, { parameters = [], requestBody, responses }]) => {
      const route = `route ${method.toUpperCase()} ${path}`;
      return [
        route,
        ...parameters.map((parameter) => `${route} ${parameter.in} ${parameter.name}`),
        ...ofBody(`${route} request`, requestBody),
        ...Object.entries(responses).flatMap(([status, body]) =>
          ofBody(status < '400' ? `${route} response` : 'problem', body),
        ),
      ];
    }),
  );
}

/** Variables that the product reads: keys of its schemas, and look-ups in the environment. */
function variablesOf(root: string): string[] {
  const sources = ['bootstrap', 'packages', 'services', 'tools'].flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
      .filter((name) => /(?<!\.test)\.(ts|mjs)$/.test(name))
      .map((name) => join(folder, name)),
  );
  return [...sources, 'docker-compose.yml'].flatMap((file) => {
    const pattern = /(config|former-names)/.test(file)
      ? /TRISTATE_[A-Z_]+/g
      : /(?<=env[.[(]'?|\$\{)TRISTATE_[A-Z_]+/g;
    return (readFileSync(join(root, file), 'utf8').match(pattern) ?? []).map((name) => `variable ${name}`);
  });
}

async function metricsOf(root: string): Promise<string[]> {
  const loaded = await load(root, 'packages/service-kit/metrics/metrics.js');
  const { registry } = new (loaded as { Metrics: typeof Metrics }).Metrics({
    service: 'order',
    process: 'order',
  });
  return (registry.getMetricsAsArray() as { name: string; labelNames?: string[] }[])
    // These depend on the operating system.
    .filter(({ name }) => !name.startsWith('process_'))
    .flatMap(({ name, labelNames = [] }) => [
      `metric ${name}`,
      ...labelNames.map((label) => `metric ${name} ${label}`),
    ]);
}
