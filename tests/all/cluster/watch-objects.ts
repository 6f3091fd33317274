import { spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { z } from 'zod';

const eventSchema = z.object({ type: z.string(), object: z.unknown() });

const retryMs = 1_000;
/**
 * The range of a watch's duration. It is shorter than the API server's default of 30 to 60 minutes, so that even a short
 * test run restarts its watches.
 *
 * Each watch gets a random duration, as in Kubernetes' own clients. With equal durations, the agents of three nodes would
 * start kubectl 24 times at once. That saturates two cores for several seconds, and delays the shop under test.
 */
const watchSeconds = { min: 180, max: 540 };

/**
 * Keeps the map equal to the objects in the cluster. The API server ends every watch after a while, so this function
 * lists the objects and watches them again and again.
 */
export async function watch<T extends { metadata: { uid: string } }>(
  apiPath: string,
  schema: z.ZodType<T>,
  known: Map<string, T>,
  onChange: () => void,
): Promise<never> {
  const listSchema = z.object({
    metadata: z.object({ resourceVersion: z.string() }),
    items: z.array(schema),
  });
  for (;;) {
    let listed = '';
    for await (const line of get(apiPath)) listed += line;
    if (listed === '') {
      await delay(retryMs);
      continue;
    }
    const { metadata, items } = listSchema.parse(JSON.parse(listed));
    known.clear();
    for (const item of items) known.set(item.metadata.uid, item);
    onChange();
    const timeoutSeconds = randomInt(watchSeconds.min, watchSeconds.max);
    const query = `watch=1&timeoutSeconds=${timeoutSeconds}&resourceVersion=${metadata.resourceVersion}`;
    for await (const line of get(`${apiPath}?${query}`)) {
      const event = eventSchema.parse(JSON.parse(line));
      // The API server ends the watch after this event.
      if (event.type === 'ERROR') continue;
      const object = schema.parse(event.object);
      if (event.type === 'DELETED') known.delete(object.metadata.uid);
      else known.set(object.metadata.uid, object);
      onChange();
    }
  }
}

/** The lines of the API server's response. If the request fails, there are no lines, and kubectl logs the reason. */
function get(apiPath: string): AsyncIterable<string> {
  const kubectl = spawn('kubectl', ['get', '--raw', apiPath], { stdio: ['ignore', 'pipe', 'inherit'] });
  return createInterface(kubectl.stdout);
}
