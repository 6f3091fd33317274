import type { PathItems } from '../openapi/openapi.js';
import { accountSchema, credentialsSchema, newAccountSchema, tokenSchema } from './schemas.js';
import { transferPaths } from './transfer-openapi.js';

export const accountPaths: PathItems = {
  '/api/accounts': {
    post: {
      summary: 'Create an account',
      body: newAccountSchema,
      answers: { 201: { description: 'The new account', schema: accountSchema } },
      problems: ['validation-failed', 'owner-taken', 'overloaded'],
    },
  },
  '/api/accounts/{id}': {
    get: {
      summary: 'Show your account',
      user: true,
      parameters: [{ name: 'id', in: 'path', description: 'Id of the account' }],
      answers: { 200: { description: 'Your account', schema: accountSchema } },
      problems: ['unauthenticated', 'forbidden', 'unknown-account', 'overloaded'],
    },
  },
  '/api/tokens': {
    post: {
      summary: 'Log in: returns a bearer token, valid for 15 minutes',
      body: credentialsSchema,
      answers: { 201: { description: 'The token', schema: tokenSchema } },
      problems: ['validation-failed', 'wrong-credentials', 'too-many-log-ins', 'overloaded'],
    },
  },
  ...transferPaths,
};
