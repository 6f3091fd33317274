import { readFileSync } from 'node:fs';
import type { FastifyInstance } from 'fastify';
import { z } from 'zod';
import { newRunSchema, type RunState } from '#contract/console/runs.js';
import { ConsoleProblem } from '../http/console-problem.js';
import { parse } from '../http/parse.js';
import type { RunKinds } from './run-kinds.js';
import type { Runs } from './runs.js';

interface WithId {
  readonly Params: { readonly id: string };
}

const reportHeaders = {
  'Content-Type': 'text/html; charset=utf-8',
  // A report has no scripts, and its styles are inside.
  'Content-Security-Policy': "default-src 'none'; style-src 'unsafe-inline'; frame-ancestors 'none'",
  'Referrer-Policy': 'no-referrer',
  'X-Content-Type-Options': 'nosniff',
};

export function serveRuns(app: FastifyInstance, runs: Runs, kinds: RunKinds): void {
  const visitor = { config: { access: 'visitor' } } as const;

  app.get('/api/runs/kinds', visitor, () => kinds.read());

  app.get('/api/runs', visitor, () => runs.list());

  app.get<WithId>('/api/runs/:id', visitor, ({ params }): RunState => runs.find(readId(params)).describe());

  app.post('/api/runs', async (request, reply): Promise<RunState> => {
    const run = await runs.start(parse(newRunSchema, request.body));
    reply.status(201);
    return run.describe();
  });

  app.delete<WithId>('/api/runs/:id', ({ params }): RunState => runs.stop(readId(params)).describe());

  // A link has no header for a session. The random id of a run is known to sessions only.
  app.get<WithId>('/api/runs/:id/report', { config: { access: 'open' } }, ({ params }, reply) => {
    const { folder } = runs.find(readId(params));
    if (!folder.hasReport) throw new ConsoleProblem('not-found');
    return reply.headers(reportHeaders).send(readFileSync(folder.reportPath));
  });
}

/** Also keeps the path of its folder safe. */
function readId({ id }: WithId['Params']): string {
  if (!z.uuid().safeParse(id).success) throw new ConsoleProblem('unknown-run');
  return id;
}
