import type { FastifyInstance } from 'fastify';
import { z } from 'zod';
import { experimentFileSchema, maxExperimentBytes } from '#contract/console/experiment-runs.js';
import type { RunState } from '#contract/console/runs.js';
import { parse } from '../http/parse.js';
import type { Runs } from './runs.js';
import type { ExperimentFiles } from './experiment-files.js';

/** JSON doubles line breaks and quotation marks. */
const withFile = { bodyLimit: 3 * maxExperimentBytes };

/** `lang` is the language of the report that a visitor can download. */
const querySchema = z.object({ lang: z.enum(['en', 'zh']).optional() });

/** The routes of all runs also stop an experiment, and send its events and its report. */
export function serveExperiments(app: FastifyInstance, files: ExperimentFiles, runs: Runs): void {
  app.get('/api/experiments', { config: { access: 'visitor' } }, () => files.list());

  app.post('/api/experiments/checks', withFile, ({ body }) => files.check(parse(experimentFileSchema, body)));

  app.post('/api/experiments/runs', withFile, async ({ body, query }, reply): Promise<RunState> => {
    const run = await runs.startExperiment(parse(experimentFileSchema, body), parse(querySchema, query).lang);
    reply.status(201);
    return run.describe();
  });
}
