import { expect, test } from '@jest/globals';
import { Ajv } from 'ajv';
import { chartFolder } from '../../repository.js';
import { readSchema } from './schema.js';

test('the schema of the values is a valid JSON Schema, which the launcher assumes without a check', () => {
  const ajv = new Ajv();
  expect([ajv.validateSchema(readSchema(chartFolder)), ajv.errors]).toEqual([true, null]);
});
