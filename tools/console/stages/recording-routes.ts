import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { FastifyInstance } from 'fastify';
import type { Evolution } from '#contract/console/evolution.js';

/** dist/bundle/services/console/main.js, and dist/tools/console/stages, are as deep. */
const file = join(import.meta.dirname, '../../../../tools/console/page/recorded/evolution.json');

/** For each request, so that the page shows a new recording without a restart. */
const readRecording = (): Evolution => JSON.parse(readFileSync(file, 'utf8')) as Evolution;

/** What `tristate evolution --record` has written. The runs are most of it, so a page loads those of one pressure. */
export function serveRecording(app: FastifyInstance): void {
  const visitor = { config: { access: 'visitor' } } as const;

  app.get('/api/stages/recording', visitor, (): Omit<Evolution, 'runs'> => {
    const { runs: _runs, ...recording } = readRecording();
    return recording;
  });

  app.get<{ Params: { experiment: string } }>('/api/stages/recording/:experiment', visitor, ({ params }) =>
    readRecording().runs.filter(({ experiment }) => experiment === params.experiment),
  );
}
