import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';

/** The responses of each connection that wait for an earlier response. */
const queuedResponses = new WeakMap<Socket, Set<ServerResponse>>();

/**
 * Makes the response to a pipelined request emit `close` if its connection closes. Node emits that event only for the
 * response whose turn it is. The requests behind it would count as in flight forever, and use up the limit of the reads.
 */
export function closeWithConnection(response: ServerResponse): void {
  if (response.socket !== null) return;
  const queued = queueOf(response.req.socket).add(response);
  response.once('socket', () => queued.delete(response));
}

function queueOf(socket: Socket): Set<ServerResponse> {
  const known = queuedResponses.get(socket);
  if (known !== undefined) return known;
  const queued = new Set<ServerResponse>();
  queuedResponses.set(socket, queued);
  socket.once('close', () => {
    for (const response of queued) response.destroy().emit('close');
  });
  return queued;
}
