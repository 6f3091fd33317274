import { participantsOf } from '#contract/declarations.js';
import type { Topology } from '#contract/control/schemas.js';
import type { ControlPlaneConfig } from '../config.js';
import { send } from '#service-kit/rest/send.js';
import { eventsPrefix } from '#contract/internal-paths.js';
import { eventsReplySchema } from '#service-kit/events/events-resource.js';
import type { ProtocolEvent } from '#protocols/trace/protocol-event.js';
import { parseEvents } from './parse-events.js';

/** Events of a transaction from all processes, and the names of those that did not respond. */
export interface RememberedEvents {
  readonly events: ProtocolEvent[];
  readonly unreachable: string[];
}

const readEventsMs = 1_500;

/** Calls every process of the topology over HTTP, including this one, if there are no control streams. */
export async function readEventsOverHttp(
  gid: string,
  { topology, secrets, services }: Pick<ControlPlaneConfig, 'topology' | 'secrets' | 'services'>,
): Promise<RememberedEvents> {
  const recording = ['monolith', ...participantsOf(services)];
  const processes = topology?.processes.filter(({ service }) => recording.includes(service)) ?? [];
  const replies = await Promise.all(
    processes.map(async (process) => ({ process, events: await readFrom(process, gid, secrets.serviceKey) })),
  );
  return {
    events: replies.flatMap(({ events }) => events ?? []),
    unreachable: replies.flatMap(({ process, events }) => (events === undefined ? [process.name] : [])),
  };
}

/** Undefined if the process did not respond. */
async function readFrom(
  { httpAddress }: Topology['processes'][number],
  gid: string,
  serviceKey: string,
): Promise<ProtocolEvent[] | undefined> {
  const attempt = await send(
    httpAddress,
    { method: 'GET', path: `${eventsPrefix}/${gid}` },
    { headers: { Authorization: `Bearer ${serviceKey}` }, endsAtMs: Date.now() + readEventsMs },
  );
  if (attempt.end !== 'answered' || attempt.status !== 200) return undefined;
  const reply = eventsReplySchema.safeParse(attempt.body);
  return reply.success ? parseEvents(reply.data.events) : undefined;
}
