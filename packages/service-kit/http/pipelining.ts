import type { ServerResponse } from 'node:http';

/** Of all connections together, since Node keeps each of these requests in memory. */
const maxQueued = 10_000;
let queued = 0;

/**
 * Calls `next` when all earlier responses on the connection have been sent. Node starts all pipelined requests at once,
 * so a client that does not read could take any number of places. It is never called if the connection closes before.
 */
export function awaitEarlierResponses(response: ServerResponse, next: () => void): void {
  if (response.socket !== null) return next();
  const { req: request } = response;
  if (queued >= maxQueued || request.socket.destroyed) return void request.socket.destroy();
  queued += 1;
  const leave = (): void => {
    queued -= 1;
  };
  request.once('close', leave);
  response.once('socket', () => {
    request.off('close', leave);
    leave();
    // Node is still attaching the socket.
    process.nextTick(next);
  });
}
