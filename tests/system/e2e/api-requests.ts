import { randomUUID } from 'node:crypto';

interface Schema {
  readonly $ref?: string;
  readonly type?: string;
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly enum?: readonly unknown[];
  readonly example?: unknown;
  readonly minimum?: number;
  readonly items?: Schema;
  readonly required?: readonly string[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema | boolean;
}

type Place = 'path' | 'query' | 'header';

export interface ApiOperation {
  readonly parameters: readonly { name: string; in: Place; required: boolean; schema: Schema }[];
  readonly requestBody?: { content: { 'application/json': { schema: Schema } } };
}

export interface ApiDocument {
  readonly paths: Readonly<Record<string, Readonly<Record<string, ApiOperation>>>>;
  readonly components: { readonly schemas: Readonly<Record<string, Schema>> };
}

export type ApiRequest = Readonly<Record<Place, Readonly<Record<string, string | number>>>> & {
  readonly body?: unknown;
};

/** A place in a value, and how to build a value that is valid except for a text in that place. */
export type Field<Value> = readonly [name: string, fill: (text: string) => Value];

/** Builds requests from an OpenAPI document. The other fields are valid, so that a text gets as far as it can. */
export class ApiRequests {
  /** @param known values by the name of their field, where the schema does not tell enough */
  constructor(
    private readonly document: ApiDocument,
    private readonly known: Readonly<Record<string, () => unknown>>,
  ) {}

  /** Every parameter of an operation, every field of its body at any depth, and the names of unknown fields. */
  fieldsOf({ parameters, requestBody }: ApiOperation): Field<ApiRequest>[] {
    const schemaOf = (place: Place): Schema => {
      const own = parameters.filter((parameter) => parameter.in === place);
      const required = own.filter((parameter) => parameter.required).map(({ name }) => name);
      return {
        type: 'object',
        required,
        properties: Object.fromEntries(own.map(({ name, schema }) => [name, schema])),
      };
    };
    const properties = {
      path: schemaOf('path'),
      query: schemaOf('query'),
      header: schemaOf('header'),
      ...(requestBody && { body: requestBody.content['application/json'].schema }),
    };
    const all = this.fieldsIn({ type: 'object', properties, required: Object.keys(properties) }, '');
    return all.filter(([name]) => /^\.(?:body|\w+\.\w)/.test(name)) as Field<ApiRequest>[];
  }

  private fieldsIn(given: Schema, path: string): Field<unknown>[] {
    const { type, items, properties = {}, additionalProperties: further } = this.resolve(given);
    const fields: Field<unknown>[] = [[path, (text) => text]];
    const withProperty = (name: string, value: unknown): object => ({
      ...(this.valid(given) as object),
      [name]: value,
    });
    if (items !== undefined)
      for (const [name, fill] of this.fieldsIn(items, `${path}[0]`))
        fields.push([name, (text) => [fill(text)]]);
    for (const [property, schema] of Object.entries(properties))
      for (const [name, fill] of this.fieldsIn(schema, `${path}.${property}`))
        fields.push([name, (text) => withProperty(property, fill(text))]);
    if (type === 'object')
      fields.push([
        `${path}.*`,
        (text) => withProperty(text, typeof further === 'object' ? this.valid(further) : 1),
      ]);
    return fields;
  }

  private valid(given: Schema, name = ''): unknown {
    const {
      type,
      example,
      enum: choices,
      minimum = 1,
      items = {},
      required = [],
      properties = {},
    } = this.resolve(given);
    const names = Object.keys(properties).filter((one) => required.includes(one) || one in this.known);
    if (type === 'object')
      return Object.fromEntries(names.map((one) => [one, this.valid(properties[one] ?? {}, one)]));
    if (type === 'array') return [this.valid(items)];
    const ofType = type === 'string' ? randomUUID() : type === 'boolean' || Math.max(1, minimum);
    return this.known[name]?.() ?? example ?? choices?.[0] ?? ofType;
  }

  private resolve(schema: Schema): Schema {
    const named = this.document.components.schemas[schema.$ref?.split('/').at(-1) ?? ''];
    const other = named ?? schema.anyOf?.[0] ?? schema.oneOf?.[0];
    return other === undefined ? schema : this.resolve(other);
  }
}
