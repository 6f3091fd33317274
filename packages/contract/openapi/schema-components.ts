import { z } from 'zod';

/**
 * Converts schemas for an OpenAPI document, and collects those with an id for `components.schemas`. zod puts them
 * into `$defs` beside each use, but a reference in OpenAPI starts at the root of the document.
 */
export class SchemaComponents {
  readonly schemas: Record<string, object> = {};

  /**
   * @param io `input` for a request, in which a field with a default is optional; `output` for a response
   * @throws Error if one id has two shapes
   */
  convert(schema: z.ZodType, io: 'input' | 'output'): object {
    const text = JSON.stringify(
      z.toJSONSchema(schema, { io, target: 'draft-2020-12', unrepresentable: 'any' }),
    ).replaceAll('"$ref":"#/$defs/', '"$ref":"#/components/schemas/');
    const { $defs = {}, ...converted } = JSON.parse(text) as z.core.JSONSchema.BaseSchema;
    delete converted.$schema;
    for (const [id, definition] of Object.entries($defs)) {
      if (JSON.stringify((this.schemas[id] ??= definition)) !== JSON.stringify(definition))
        throw new Error(`The schema ${id} has two shapes: give its request and its response different ids`);
    }
    return converted;
  }
}
