import { z } from 'zod';
import type { PathItems } from '../openapi/openapi.js';
import {
  detectorSchema,
  drainedSchema,
  drainTimeSchema,
  membersSchema,
  serviceMetricsSchema,
} from './member-schemas.js';

const admin = ['unauthenticated', 'forbidden', 'no-members-here'] as const;
const nameParameter = { name: 'name', in: 'path', description: 'For example order-1' } as const;
const versionAnswer = {
  200: {
    description: 'Version of the view that contains the change',
    schema: drainedSchema,
  },
};

export const memberPaths: PathItems = {
  '/control/members': {
    get: {
      summary: 'List all processes with their state and the values of both failure detectors',
      admin: true,
      parameters: [
        {
          name: 'known',
          in: 'query',
          description: 'EPOCH.VERSION of a known view. The response waits for a different one.',
        },
        {
          name: 'waitMs',
          in: 'query',
          description: 'Maximal time to wait for a different view',
          schema: z.int(),
        },
      ],
      answers: { 200: { description: 'Processes in the order of their arrival', schema: membersSchema } },
      problems: [...admin, 'validation-failed'],
    },
  },
  '/control/metrics/{service}': {
    get: {
      summary: 'Read the metrics of each running instance of a service',
      admin: true,
      parameters: [{ name: 'service', in: 'path', description: 'For example inventory' }],
      answers: { 200: { description: 'Empty if no instance runs', schema: serviceMetricsSchema } },
      problems: [...admin, 'upstream-unavailable'],
    },
  },
  '/control/members/detector': {
    put: {
      summary: 'Select the failure detector that decides. Both keep running.',
      admin: true,
      body: detectorSchema,
      answers: { 200: { description: 'In force', schema: membersSchema } },
      problems: [...admin, 'validation-failed'],
    },
  },
  '/control/members/{name}/drain': {
    post: {
      summary: 'Drain a member: it gets no new requests, and completes those in flight',
      admin: true,
      parameters: [
        nameParameter,
        {
          name: 'forMs',
          in: 'query',
          description: 'Time after which the drain ends; none by default',
          schema: drainTimeSchema,
        },
      ],
      answers: versionAnswer,
      problems: [...admin, 'validation-failed', 'unknown-member', 'last-member', 'limit-reached'],
    },
    delete: {
      summary: 'Put a drained member back into traffic',
      admin: true,
      parameters: [
        nameParameter,
        { name: 'id', in: 'query', description: 'Ends only this drain; all by default', schema: z.uuid() },
      ],
      answers: versionAnswer,
      problems: [...admin, 'validation-failed', 'unknown-member'],
    },
  },
};
