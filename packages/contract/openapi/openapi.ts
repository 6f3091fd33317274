import type { z } from 'zod';
import { errorCodes, type ErrorCode } from '../errors/codes.js';
import { problemSchema } from '../errors/problem-schema.js';
import { SchemaComponents } from './schema-components.js';

/** Route of the public API, with the schemas that validate its requests. */
export interface Operation {
  readonly summary: string;
  readonly description?: string;
  /** Whether the route requires the token of a user, or the admin token. */
  readonly user?: true;
  readonly admin?: true;
  readonly parameters?: readonly Parameter[];
  readonly body?: z.ZodType;
  readonly answers: Readonly<Record<number, AnswerDescription>>;
  readonly problems: readonly ErrorCode[];
  /** For problems with more than the usual members. */
  readonly problemBody?: z.ZodType;
}

interface AnswerDescription {
  readonly description: string;
  readonly schema?: z.ZodType;
  /** Default: `application/json`. */
  readonly mediaType?: string;
  /** Descriptions of headers, by name. */
  readonly headers?: Readonly<Record<string, string>>;
}

interface Parameter {
  readonly name: string;
  readonly in: 'path' | 'query' | 'header';
  readonly description: string;
  readonly required?: boolean;
  readonly schema?: z.ZodType;
}

export type PathItems = Readonly<
  Record<string, Readonly<Partial<Record<'get' | 'post' | 'put' | 'delete', Operation>>>>
>;

/** Creates the OpenAPI 3.1 document for all paths. */
export function openApiDocument(version: string, paths: PathItems): object {
  const components = new SchemaComponents();
  return {
    openapi: '3.1.0',
    info: {
      title: 'Tristate',
      version,
      description:
        'A shop that demonstrates distributed systems: every remote call ends in success, failure or timeout. Amounts of money are in minor units (cents).',
      license: { name: 'Apache-2.0', identifier: 'Apache-2.0' },
    },
    servers: [{ url: '/' }],
    tags: [
      { name: 'shop', description: 'Accounts, products and orders' },
      { name: 'control', description: 'Operation of the shop, with the admin token' },
    ],
    paths: Object.fromEntries(
      Object.entries(paths).map(([path, methods]) => [
        path,
        Object.fromEntries(
          Object.entries(methods).map(([method, operation]) => [
            method,
            { ...identify(method, path), ...describe(operation, components) },
          ]),
        ),
      ]),
    ),
    components: {
      schemas: components.schemas,
      securitySchemes: {
        user: { type: 'http', scheme: 'bearer', description: 'From POST /api/tokens' },
        admin: { type: 'http', scheme: 'bearer', description: 'From the file admin-token' },
      },
    },
  };
}

/** Generated clients name their functions after the id: `GET /api/orders/{id}` becomes `getOrdersById`. */
function identify(method: string, path: string): { operationId: string; tags: string[] } {
  const words = path
    .replace(/^\/api\//, '')
    .replaceAll('{', 'by-')
    .split(/\W+/);
  return {
    operationId: method + words.map((word) => word.charAt(0).toUpperCase() + word.slice(1)).join(''),
    tags: [path.startsWith('/api/') ? 'shop' : 'control'],
  };
}

function describe(operation: Operation, components: SchemaComponents): object {
  const { summary, description, parameters = [], body, answers } = operation;
  return {
    summary,
    ...(description === undefined ? {} : { description }),
    security: operation.admin ? [{ admin: [] }] : operation.user ? [{ user: [] }] : [],
    parameters: parameters.map(({ required, schema, ...rest }) => ({
      ...rest,
      required: rest.in === 'path' || required === true,
      schema: schema === undefined ? { type: 'string' } : components.convert(schema, 'input'),
    })),
    ...(body === undefined
      ? {}
      : {
          requestBody: {
            required: true,
            content: { 'application/json': { schema: components.convert(body, 'input') } },
          },
        }),
    responses: { ...describeAnswers(answers, components), ...describeProblems(operation, components) },
  };
}

function describeAnswers(answers: Operation['answers'], components: SchemaComponents): object {
  return Object.fromEntries(
    Object.entries(answers).map(
      ([status, { description, schema, mediaType = 'application/json', headers }]) => [
        status,
        {
          description,
          ...(headers === undefined ? {} : { headers: describeHeaders(headers) }),
          ...(schema === undefined
            ? {}
            : { content: { [mediaType]: { schema: components.convert(schema, 'output') } } }),
        },
      ],
    ),
  );
}

function describeHeaders(headers: Readonly<Record<string, string>>): object {
  return Object.fromEntries(
    Object.entries(headers).map(([name, description]) => [name, { description, schema: { type: 'string' } }]),
  );
}

/** Codes with the same status share one entry, as OpenAPI requires. */
function describeProblems(
  { problems, problemBody = problemSchema }: Operation,
  components: SchemaComponents,
): object {
  const byStatus = Map.groupBy(problems, (code) => errorCodes[code].http);
  const content = { 'application/problem+json': { schema: components.convert(problemBody, 'output') } };
  const listed = Object.fromEntries(
    [...byStatus].map(([status, codes]) => [
      status,
      {
        description: codes.map((code) => `\`${code}\`: ${errorCodes[code].title}`).join('; '),
        content,
      },
    ]),
  );
  return { ...listed, default: { description: 'Any other problem, such as 413, 500, 502 or 504', content } };
}
