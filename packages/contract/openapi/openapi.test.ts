import { describe, expect, it } from '@jest/globals';
import { z } from 'zod';
import { openApiDocument } from './openapi.js';

interface Document {
  paths: Record<string, Record<string, Record<string, unknown>>>;
}

/** The complete document is checked where it is served. These tests check the conversion of one operation. */
describe('an operation in the OpenAPI document', () => {
  const amount = z.strictObject({ amountMinor: z.int().min(1).default(1) });
  const document = openApiDocument('1.2.3', {
    '/api/things/{id}': {
      post: {
        summary: 'Buys a thing',
        user: true,
        parameters: [
          { name: 'id', in: 'path', description: 'Which', schema: z.uuid() },
          { name: 'page', in: 'query', description: 'Where' },
        ],
        body: amount,
        answers: { 201: { description: 'Bought', schema: amount }, 204: { description: 'Had it' } },
        problems: ['insufficient-funds', 'out-of-stock', 'unknown-sku'],
      },
    },
    '/api/things': { get: { summary: 'Lists', answers: {}, problems: [] } },
    '/control/things': { get: { summary: 'Lists', admin: true, answers: {}, problems: [] } },
  }) as Document;
  const operation = document.paths['/api/things/{id}']?.['post'];

  it('names the required authentication', () => {
    expect(operation?.['security']).toEqual([{ user: [] }]);
    expect(document.paths['/control/things']?.['get']?.['security']).toEqual([{ admin: [] }]);
    expect(document.paths['/api/things']?.['get']?.['security']).toEqual([]);
  });

  it('requires path parameters, and other parameters only on request', () => {
    expect(operation?.['parameters']).toMatchObject([
      { name: 'id', in: 'path', required: true, schema: { type: 'string', format: 'uuid' } },
      { name: 'page', in: 'query', required: false, schema: { type: 'string' } },
    ]);
  });

  it('describes bodies with the schemas that validate them', () => {
    const content = (schema: object): object => ({ content: { 'application/json': { schema } } });
    expect(operation?.['requestBody']).toMatchObject({
      required: true,
      ...content({ properties: { amountMinor: { minimum: 1 } }, additionalProperties: false }),
    });
    // A field with a default is optional in a request, and always present in a response.
    expect(operation?.['requestBody']).not.toMatchObject(content({ required: ['amountMinor'] }));
    const responses = operation?.['responses'] as Record<string, object>;
    expect(responses['201']).toMatchObject(content({ required: ['amountMinor'] }));
    expect(responses['204']).toEqual({ description: 'Had it' });
  });

  it('lists each status of its problems once, with all its codes', () => {
    const responses = operation?.['responses'] as Record<string, { description: string }>;
    expect(Object.keys(responses)).toEqual(['201', '204', '409', '422', 'default']);
    expect(responses['409']?.description).toMatch(/`insufficient-funds`.*`out-of-stock`/);
  });
});

describe('a schema with an id', () => {
  const documentOf = (body: z.ZodType, schema: z.ZodType): object =>
    openApiDocument('1.2.3', {
      '/api/boxes/{id}': {
        put: { summary: 'Fills', body, answers: { 200: { description: 'Full', schema } }, problems: [] },
      },
    });

  it('becomes a component, to which operations and other components refer', () => {
    const box = z.strictObject({ thing: z.string().meta({ id: 'Thing' }) }).meta({ id: 'Box' });
    const content = { 'application/json': { schema: { $ref: '#/components/schemas/Box' } } };
    expect(documentOf(box, box)).toMatchObject({
      paths: { '/api/boxes/{id}': { put: { operationId: 'putBoxesById', requestBody: { content } } } },
      components: {
        schemas: {
          Thing: { type: 'string' },
          Box: { properties: { thing: { $ref: '#/components/schemas/Thing' } } },
        },
      },
    });
  });

  it('is refused if requests and responses need different shapes of it', () => {
    const crate = z.strictObject({ size: z.int().default(1) }).meta({ id: 'Crate' });
    expect(() => documentOf(crate, crate)).toThrow('The schema Crate has two shapes');
  });
});
