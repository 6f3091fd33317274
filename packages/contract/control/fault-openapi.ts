import { z } from 'zod';
import type { PathItems } from '../openapi/openapi.js';
import { failingBranchesSchema } from './failing-branches.js';
import {
  addedFaultSchema,
  auditEntrySchema,
  faultListSchema,
  newFaultSchema,
  pointListSchema,
  newTraceSchema,
  removedSchema,
  newRepairDryRunSchema,
  repairDryRunSchema,
  repairSchema,
  transactionSchema,
  unreachedSchema,
} from './fault-schemas.js';

const admin = ['unauthenticated', 'forbidden'] as const;

const gidParameter = { name: 'gid', in: 'path', description: 'Id of the order' } as const;

const faultPaths: PathItems = {
  '/control/faults': {
    post: {
      summary: 'Inject a fault at a failpoint',
      description:
        'The fault ends after its time to live, after its maximum of effects, or with the control plane.',
      admin: true,
      body: newFaultSchema,
      answers: { 201: { description: 'In force', schema: addedFaultSchema } },
      problems: [
        ...admin,
        'validation-failed',
        'no-failpoints-here',
        'limit-reached',
        'unknown-failpoint',
        'unknown-action',
        'action-not-possible-here',
        'unknown-target',
      ],
    },
    get: {
      summary: 'List active faults, and the latest ended ones',
      admin: true,
      answers: {
        200: {
          description: 'Active faults from the oldest, ended faults from the latest',
          schema: faultListSchema,
        },
      },
      problems: admin,
    },
    delete: {
      summary: 'End all faults',
      admin: true,
      answers: { 200: { description: 'Number of ended faults', schema: removedSchema } },
      problems: admin,
    },
  },
  '/control/faults/{id}': {
    delete: {
      summary: 'End a fault',
      admin: true,
      parameters: [{ name: 'id', in: 'path', description: 'Id of the fault' }],
      answers: { 204: { description: 'The fault has ended' } },
      problems: [...admin, 'unknown-fault'],
    },
  },
  '/control/faults/points': {
    get: {
      summary: 'List the failpoints and their actions',
      admin: true,
      answers: {
        200: {
          description: 'Empty if all services share one process',
          schema: pointListSchema,
        },
      },
      problems: admin,
    },
  },
  '/control/faults/audit': {
    get: {
      summary: 'List changes of faults and traces',
      admin: true,
      answers: {
        200: {
          description: 'Changes with author and time, from the latest',
          schema: z.object({ entries: z.array(auditEntrySchema) }),
        },
      },
      problems: admin,
    },
  },
};

const transactionPaths: PathItems = {
  '/control/traces': {
    post: {
      summary: 'Trace a request: its events are reported as they happen',
      admin: true,
      body: newTraceSchema,
      answers: {
        201: { description: 'Watched', schema: newTraceSchema.extend({ unreached: unreachedSchema }) },
      },
      problems: [...admin, 'validation-failed', 'limit-reached'],
    },
  },
  '/control/transactions/{gid}': {
    get: {
      summary: 'Show the history of a transaction',
      admin: true,
      parameters: [gidParameter],
      answers: {
        200: {
          description: 'Events of all processes, and the log of the coordinator',
          schema: transactionSchema,
        },
      },
      problems: [...admin, 'validation-failed', 'unknown-transaction'],
    },
  },
  '/control/failing-branches': {
    get: {
      summary: 'Show the errors of handlers that have failed repeatedly in the last 30 s',
      admin: true,
      parameters: [
        {
          name: 'gid',
          in: 'query',
          description: 'Show all remembered errors of this transaction instead',
          schema: z.string(),
        },
      ],
      answers: {
        200: {
          description: 'From the instances that respond within a second',
          schema: failingBranchesSchema,
        },
      },
      problems: [...admin, 'validation-failed'],
    },
  },
  '/control/repair-dry-runs': {
    post: {
      summary: 'Show what several repairs would do, one after the other, without changing anything',
      admin: true,
      body: newRepairDryRunSchema,
      answers: {
        200: {
          description: 'The results in order; of only the first transactions if time runs out',
          schema: repairDryRunSchema,
        },
      },
      problems: [...admin, 'validation-failed', 'repair-refused', 'upstream-unavailable'],
    },
  },
  '/control/transactions/{gid}/repair': {
    get: {
      summary: 'Show what a repair would do, without changing anything',
      admin: true,
      parameters: [gidParameter],
      answers: { 200: { description: 'Result that the repair would have now', schema: repairSchema } },
      problems: [
        ...admin,
        'validation-failed',
        'unknown-transaction',
        'repair-refused',
        'repair-incomplete',
        'upstream-unavailable',
      ],
    },
    post: {
      summary: 'Repair a transaction whose branches have different outcomes',
      admin: true,
      parameters: [
        gidParameter,
        {
          name: 'isRetry',
          in: 'query',
          description:
            '`true` after an attempt with an unknown outcome. A refusal then lists what is left, as `repair-incomplete`.',
        },
      ],
      answers: {
        200: {
          description: 'Result of the repair',
          schema: repairSchema,
        },
      },
      problems: [
        ...admin,
        'validation-failed',
        'unknown-transaction',
        'repair-refused',
        'repair-incomplete',
        'upstream-unavailable',
      ],
    },
  },
};

export const faultControlPaths: PathItems = { ...faultPaths, ...transactionPaths };
