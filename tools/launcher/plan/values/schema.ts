import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Ajv, type ErrorObject, type ValidateFunction } from 'ajv';

import { closeNames, hintFor } from '#input/hints.js';
import type { Mapping } from './mapping.js';

export interface SchemaNode {
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly enum?: readonly unknown[];
  readonly properties?: Readonly<Record<string, SchemaNode>>;
  readonly additionalProperties?: boolean | SchemaNode;
  readonly definitions?: Readonly<Record<string, SchemaNode>>;
}

const schemas = new Map<string, SchemaNode>();

export function readSchema(chartFolder: string): SchemaNode {
  const path = join(chartFolder, 'values.schema.json');
  const schema = schemas.get(path) ?? (JSON.parse(readFileSync(path, 'utf8')) as SchemaNode);
  schemas.set(path, schema);
  return schema;
}

/** Each start compiles the schema for a few validations, so its code is not optimized. A test checks the schema itself. */
const ajvOptions = {
  allErrors: true,
  // Makes Ajv attach to each error the part of the schema that was violated.
  verbose: true,
  strict: true,
  allowUnionTypes: true,
  meta: false,
  validateSchema: false,
  code: { optimize: false },
} as const;

/** Cached, because compiling a schema takes far longer than a validation. */
const validators = new WeakMap<SchemaNode, ValidateFunction>();

/** Errors of the values according to the schema, one sentence each. */
export function checkValues(values: Mapping, schema: SchemaNode): string[] {
  const validate = validators.get(schema) ?? new Ajv(ajvOptions).compile(schema);
  validators.set(schema, validate);
  if (validate(values)) return [];
  const errors = (validate.errors ?? []).filter((error) => !isAboutLocalPath(error));
  // An entry of `services` with a wrong name gets one sentence, instead of one for each key that it lacks.
  const ofNames = new Map(errors.flatMap((error) => describeServiceName(error, schema)));
  const others = errors.filter(
    (error) =>
      error.propertyName === undefined &&
      (error.keyword !== 'propertyNames' || error.instancePath.endsWith('/env')) &&
      !ofNames.has(error.instancePath),
  );
  return [...ofNames.values(), ...others.map((error) => describe(error, schema))];
}

/** The chart limits the characters of a program's path. On this machine, the user's folders may have any name. */
function isAboutLocalPath({ keyword, instancePath, data }: ErrorObject): boolean {
  return keyword === 'pattern' && instancePath.endsWith('/program') && /^\/.*\.[cm]?js$/.test(String(data));
}

/** @returns the path of the entry with its error, or nothing if the error is not about the name of a service */
function describeServiceName(error: ErrorObject, schema: SchemaNode): [string, string][] {
  const { keyword, instancePath, propertyName } = error;
  const lacksProgram = keyword === 'required' && error.params['missingProperty'] === 'program';
  const path = lacksProgram ? instancePath : `${instancePath}/${propertyName}`;
  const [, parent, name = ''] = path.split('/');
  if (parent !== 'services' || (!lacksProgram && propertyName === undefined)) return [];
  const [near] = closeNames(name, Object.keys(schemaAt(schema, [parent])?.properties ?? {}));
  const suggestion = near === undefined ? '' : ` (did you mean services.${near}?)`;
  const rule = lacksProgram
    ? `a new service needs services.${name}.program`
    : 'the name of a new service has at most 20 lower-case letters, digits and hyphens, ends in no -NUMBER, and is not that of a server or a tool of the shop';
  return [[path, `unknown key services.${name}${suggestion}: ${rule}`]];
}

function describe(error: ErrorObject, schema: SchemaNode): string {
  const path = error.instancePath.slice(1).split('/').filter(Boolean);
  const at = path.join('.') || 'the values';
  const parameters = error.params as Record<string, unknown>;
  if (error.keyword === 'additionalProperties') {
    const key = String(parameters['additionalProperty']);
    const known = Object.keys(schemaAt(schema, path)?.properties ?? {});
    const inFull = (name: string): string => [...path, name].join('.');
    return `unknown key ${inFull(key)}${known.length === 0 ? '' : ` (${hintFor(key, known, inFull)})`}`;
  }
  if (error.keyword === 'propertyNames' || error.schemaPath.startsWith('#/definitions/variableName/'))
    return `${at}: the name of a variable has only letters, digits and _, and is not TRISTATE_*, NODE_ENV, POD_INDEX, POD_NAME or POD_IP`;
  if (error.keyword === 'required') {
    const key = [...path, String(parameters['missingProperty'])].join('.');
    return `${key} needs a value (null, or a key without a value, removes the default)`;
  }
  if (error.keyword === 'enum') {
    return `${at} must be one of ${(parameters['allowedValues'] as unknown[]).join(', ')}`;
  }
  if (error.schemaPath.startsWith('#/definitions/cores/') && ['type', 'pattern'].includes(error.keyword))
    return `${at} must be a number of cores, such as 0.2 or 200m`;
  const examples = error.parentSchema?.['examples'] as string[] | undefined;
  if (error.keyword === 'pattern' && examples !== undefined)
    return `${at} must look like ${examples.join(' or ')}`;
  if (error.keyword === 'type') {
    const types = [parameters['type']].flat().filter((type) => type !== 'null');
    return `${at} must be ${types.join(' or ')}`;
  }
  return `${at} ${error.message ?? 'is invalid'}`;
}

/** The type that a value has as a rule. The schema lists it first, before other spellings and null. */
export function mainTypeOf(node: Pick<SchemaNode, 'type'> | undefined): string | undefined {
  return [node?.type].flat()[0];
}

export function schemaAt(schema: SchemaNode, path: readonly (string | number)[]): SchemaNode | undefined {
  let node: SchemaNode | undefined = schema;
  for (const key of path) {
    const others: SchemaNode['additionalProperties'] = node?.additionalProperties;
    node = node?.properties?.[key] ?? (typeof others === 'object' ? others : undefined);
    const reference: string | undefined = node?.$ref?.split('/').at(-1);
    if (reference !== undefined) node = schema.definitions?.[reference];
  }
  return node;
}
