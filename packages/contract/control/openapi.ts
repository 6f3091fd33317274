import { z } from 'zod';
import type { PathItems } from '../openapi/openapi.js';
import { settingsSchema } from './settings.js';
import { settingsViewSchema } from './fault-schemas.js';
import { balancingPaths } from './balancing-openapi.js';
import { faultControlPaths } from './fault-openapi.js';
import { memberPaths } from './member-openapi.js';
import { processPaths } from './process-openapi.js';
import { topologySchema, verdictSchema, maxRequestedGids } from './schemas.js';

export const controlPaths: PathItems = {
  ...faultControlPaths,
  ...balancingPaths,
  ...memberPaths,
  ...processPaths,
  '/control/invariants': {
    get: {
      summary: 'Check the invariants of the running shop',
      admin: true,
      parameters: [
        {
          name: 'waitMs',
          in: 'query',
          description: 'Maximal time to wait for transactions in flight',
          schema: z.int().min(0).max(60_000).default(0),
        },
        {
          name: 'maxGids',
          in: 'query',
          description: 'Maximum number of transactions that each invariant between services lists',
          schema: z.int().min(1).max(maxRequestedGids).default(1_000),
        },
      ],
      answers: {
        200: { description: 'All invariants; `ok` is true if all of them hold', schema: verdictSchema },
      },
      problems: ['unauthenticated', 'forbidden', 'upstream-unavailable'],
    },
  },
  '/control/settings': {
    get: {
      summary: 'Show changed settings, and the processes that have not applied them yet',
      admin: true,
      answers: {
        200: { description: 'Missing fields have their configured value', schema: settingsViewSchema },
      },
      problems: ['unauthenticated', 'forbidden'],
    },
    put: {
      summary: 'Replace all changed settings',
      description:
        'Missing fields return to their configured value. The store keeps the changes over a restart of the control plane.',
      admin: true,
      body: settingsSchema,
      answers: { 200: { description: 'In force', schema: settingsViewSchema } },
      problems: ['unauthenticated', 'forbidden', 'validation-failed', 'no-control-streams'],
    },
  },
  '/control/topology': {
    get: {
      summary: 'List the planned processes',
      admin: true,
      answers: {
        200: {
          description: 'Planned topology',
          schema: topologySchema,
        },
      },
      problems: ['unauthenticated', 'forbidden'],
    },
  },
};
