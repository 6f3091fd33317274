import type { ParameterSchema, RunKind } from '#contract/console/run-kinds.js';
import { writeValue } from '#contract/console/run-arguments.js';

/** One parameter of a run, as the form shows it. */
export interface Field {
  readonly name: string;
  readonly schema: ParameterSchema;
  readonly isRequired: boolean;
  /** Text in the form and in the address. Empty for an optional parameter without a value. */
  readonly text: string;
  /** Undefined without a value. A text that is no value stays a text. */
  readonly value: unknown;
  readonly isValid: boolean;
}

/** Reads the parameters that have an effect. @param textOf the text of a parameter that the user has changed */
export function readFields({ params }: RunKind, textOf: (name: string) => string | undefined): Field[] {
  const fields = Object.entries(params.properties).map(([name, schema]): Field => {
    const isRequired = params.required?.includes(name) ?? false;
    const text = textOf(name) ?? initialText(schema, isRequired);
    const value = text === '' ? undefined : readValue(text, schema);
    const isValid = value === undefined ? !isRequired && schema.default === undefined : fits(value, schema);
    return { name, schema, isRequired, text, value, isValid };
  });
  const has = (name: string, values: readonly string[]): boolean =>
    fields.some((field) => field.name === name && values.includes(field.text));
  return fields.filter(({ schema: { onlyWith = {} } }) =>
    Object.entries(onlyWith).every(([name, values]) => has(name, values)),
  );
}

export function valuesOf(fields: readonly Field[]): Record<string, unknown> {
  return Object.fromEntries(
    fields.flatMap(({ name, value }) => (value === undefined ? [] : [[name, value] as const])),
  );
}

function initialText(schema: ParameterSchema, isRequired: boolean): string {
  if (schema.default !== undefined) return writeValue(schema.default);
  return isRequired ? (schema.enum?.[0] ?? '') : '';
}

function readValue(text: string, schema: ParameterSchema): unknown {
  switch (schema.type) {
    case 'integer':
    case 'number':
      return readNumber(text);
    case 'boolean':
      return text === 'true';
    case 'array':
      return text.split(',').map((part) => readValue(part.trim(), schema.items ?? {}));
    case 'object': {
      const parts = text.split(',').map((part) => part.trim().split('='));
      return Object.fromEntries(parts.map(([name = '', weight = '']) => [name, readNumber(weight)]));
    }
    default:
      return text;
  }
}

function readNumber(text: string): number | string {
  return /^\d+(\.\d+)?$/.test(text) ? Number(text) : text;
}

/** Whether the console accepts the value. */
function fits(value: unknown, schema: ParameterSchema): boolean {
  const { type, minimum = -Infinity, maximum = Infinity, minItems = 0, maxItems = Infinity } = schema;
  switch (type) {
    case 'integer':
      return Number.isInteger(value) && Number(value) >= minimum && Number(value) <= maximum;
    case 'number':
      return typeof value === 'number' && value >= minimum && value <= maximum;
    case 'array':
      return (
        Array.isArray(value) &&
        value.length >= minItems &&
        value.length <= maxItems &&
        value.every((item) => fits(item, schema.items ?? {}))
      );
    case 'object':
      return Object.entries(value as object).every(
        ([name, weight]) =>
          fits(name, schema.propertyNames ?? {}) && fits(weight, schema.additionalProperties ?? {}),
      );
    default:
      return schema.enum === undefined || schema.enum.includes(String(value));
  }
}
