import type { FastifyInstance } from 'fastify';
import { parse } from '../http/parse.js';
import { processActionSchema, type ProcessActions } from './process-actions.js';

export function serveProcesses(app: FastifyInstance, actions: ProcessActions): void {
  app.post<{ Params: { name: string } }>('/api/processes/:name', async (request, reply) => {
    await actions.act(request.params.name, parse(processActionSchema, request.body));
    return reply.status(204).send();
  });

  app.post('/api/heal', async (_request, reply) => {
    await actions.heal();
    return reply.status(204).send();
  });
}
