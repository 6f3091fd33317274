import { z } from 'zod';
import type { PathItems } from '../openapi/openapi.js';
import {
  clusterQuerySchema,
  clusterSchema,
  clustersSchema,
  failoverSchema,
  lagSchema,
  modeSchema,
  newFailoverSchema,
  newLagSchema,
  serverReportSchema,
  synchronousSchema,
} from './schemas.js';

/** The database failover serves these paths. Stages without replicas respond 404. */
const admin = ['unauthenticated', 'forbidden', 'not-found'] as const;

const clusterParameter = (description: string) =>
  ({
    name: 'cluster',
    in: 'query',
    required: false,
    description,
    schema: clusterQuerySchema.shape.cluster,
  }) as const;
const oneCluster = clusterParameter(
  'For example account. Needed if there are several, and no server is named.',
);
const oneOrAllClusters = clusterParameter('For example account; all clusters by default');

export const databasePaths: PathItems = {
  '/control/database': {
    get: {
      summary: 'Show the primary and the replicas with their lag',
      admin: true,
      parameters: [oneCluster],
      answers: { 200: { description: 'State as known to the database failover', schema: clusterSchema } },
      problems: [...admin, 'validation-failed', 'unknown-member'],
    },
  },
  '/control/database/clusters': {
    get: {
      summary: 'Show every cluster with its primary and replicas',
      admin: true,
      answers: { 200: { description: 'State as known to the database failover', schema: clustersSchema } },
      problems: admin,
    },
  },
  '/control/database/orders/{member}': {
    get: {
      summary: 'Show the role of a server, for the start script of its container',
      admin: true,
      parameters: [
        {
          name: 'member',
          in: 'path',
          required: true,
          description: 'For example postgres-2',
          schema: z.string(),
        },
        ...Object.entries(serverReportSchema.shape).map(([name, schema]) => ({
          name,
          in: 'query' as const,
          required: false,
          description: schema.description ?? '',
          schema,
        })),
      ],
      answers: {
        200: {
          description:
            'Lines of KEY=VALUE: epoch, primary, phase, mode, clone-order, create, replicated, action',
          schema: z.string(),
          mediaType: 'text/plain',
        },
      },
      problems: [...admin, 'validation-failed', 'unknown-member', 'upstream-unavailable'],
    },
  },
  '/control/database/failover': {
    post: {
      summary: 'Promote a replica, even if the primary is healthy',
      description:
        'No write is lost if the primary responds. The response follows when writes are possible again.',
      admin: true,
      parameters: [oneCluster],
      body: newFailoverSchema,
      answers: { 200: { description: 'The new primary', schema: failoverSchema } },
      problems: [...admin, 'validation-failed', 'failover-not-possible', 'unknown-member'],
    },
  },
  '/control/database/mode': {
    put: {
      summary: 'Choose between automatic promotion (hot) and promotion by command (cold)',
      admin: true,
      parameters: [oneOrAllClusters],
      body: modeSchema,
      answers: { 200: { description: 'Remembered', schema: modeSchema } },
      problems: [...admin, 'validation-failed', 'unknown-member', 'evolve-running'],
    },
  },
  '/control/database/synchronous': {
    put: {
      summary: 'Set the condition for the acknowledgement of a write',
      admin: true,
      parameters: [oneOrAllClusters],
      body: synchronousSchema,
      answers: { 200: { description: 'In force', schema: synchronousSchema } },
      problems: [...admin, 'validation-failed', 'unknown-member', 'evolve-running', 'upstream-unavailable'],
    },
  },
  '/control/database/lags': {
    post: {
      summary: 'Delay a replica for a limited time',
      description: 'The lag ends after its time to live, when it is removed, or with the database failover.',
      admin: true,
      parameters: [oneCluster],
      body: newLagSchema,
      answers: { 201: { description: 'In force', schema: lagSchema } },
      problems: [...admin, 'validation-failed', 'unknown-member', 'limit-reached'],
    },
    delete: {
      summary: 'Remove all lags',
      admin: true,
      answers: { 200: { description: 'Number of removed lags', schema: z.object({ removed: z.int() }) } },
      problems: admin,
    },
  },
  '/control/database/lags/{id}': {
    delete: {
      summary: 'Remove a lag',
      admin: true,
      parameters: [{ name: 'id', in: 'path', description: 'Id of the lag' }],
      answers: { 204: { description: 'The lag has ended' } },
      problems: [...admin, 'unknown-fault'],
    },
  },
};
