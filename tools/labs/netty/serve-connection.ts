import type { Socket } from 'node:net';
import { workOn } from './message-work.js';

/** @param work ends before the reply; by default it occupies the event loop */
export function serveConnection(
  socket: Socket,
  work: (message: Buffer) => void | Promise<void> = workOn,
): void {
  socket.on('error', () => socket.destroy());
  // The client sends a message only after the reply to the last one, so each chunk is a message.
  socket.on('data', (message: Buffer) => {
    const working = work(message);
    if (working === undefined) socket.write(message);
    else void working.then(() => socket.write(message));
  });
}
