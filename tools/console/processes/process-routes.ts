import type { FastifyInstance } from 'fastify';
import { parse } from '../http/parse.js';
import { processActSchema, type ProcessActs } from './process-acts.js';

export function serveProcesses(app: FastifyInstance, acts: ProcessActs): void {
  app.post<{ Params: { name: string } }>('/api/processes/:name', async (request, reply) => {
    await acts.act(request.params.name, parse(processActSchema, request.body));
    return reply.status(204).send();
  });

  app.post('/api/heal', async (_request, reply) => {
    await acts.heal();
    return reply.status(204).send();
  });
}
