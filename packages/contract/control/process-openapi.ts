import { z } from 'zod';
import { pulseSchema, selfActionSchema, selfReplySchema } from '../console/pulse.js';
import type { PathItems } from '../openapi/openapi.js';

const processPulseSchema = z.object({
  name: z.string(),
  service: z.string(),
  routes: z
    .array(z.string())
    .readonly()
    .optional()
    .meta({ description: 'The declared routes of its service' }),
  pulse: pulseSchema.optional().meta({ description: 'Absent if the process does not respond' }),
});
export type ProcessPulse = z.infer<typeof processPulseSchema>;

export const processPulsesSchema = z.object({ processes: z.array(processPulseSchema) });

export const processPaths: PathItems = {
  '/control/processes': {
    get: {
      summary: 'Ask each process of a service for its counters and its faults',
      admin: true,
      answers: { 200: { description: 'All planned processes', schema: processPulsesSchema } },
      problems: ['unauthenticated', 'forbidden'],
    },
  },
  '/control/processes/{name}': {
    post: {
      summary: 'Kill, restart or pause a process, make its requests slow or fail, or heal it',
      admin: true,
      parameters: [{ name: 'name', in: 'path', description: 'For example inventory-2' }],
      body: selfActionSchema,
      answers: { 202: { description: 'The process has accepted the action', schema: selfReplySchema } },
      problems: [
        'unauthenticated',
        'forbidden',
        'validation-failed',
        'not-found',
        'limit-reached',
        'upstream-unavailable',
      ],
    },
  },
};
