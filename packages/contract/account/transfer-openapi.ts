import { problemSchema } from '../errors/problem-schema.js';
import type { PathItems } from '../openapi/openapi.js';
import { threeStatesOperation } from '../openapi/three-states.js';
import { newTransferSchema, transferSchema } from './transfer-schemas.js';

const transferProblemSchema = problemSchema.extend({ transfer: transferSchema.optional() }).meta({
  id: 'TransferProblem',
  description: 'Problem details, with the transfer if it was recorded as REJECTED',
});

export const transferPaths: PathItems = {
  '/api/transfers': {
    post: {
      summary: 'Transfer money to another account',
      ...threeStatesOperation('transfer', transferSchema, ['unknown-receiver', 'balance-too-high']),
      body: newTransferSchema,
      problemBody: transferProblemSchema,
    },
  },
  '/api/transfers/{id}': {
    get: {
      summary: 'Show a transfer that you have sent',
      user: true,
      parameters: [{ name: 'id', in: 'path', description: 'Id of the transfer' }],
      answers: { 200: { description: 'The transfer', schema: transferSchema } },
      problems: ['validation-failed', 'unauthenticated', 'forbidden', 'not-found', 'overloaded'],
    },
  },
};
