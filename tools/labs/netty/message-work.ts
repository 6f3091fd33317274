import { newMessage } from '../shared/echo/echo-connection.js';

/** The first four bytes of a message are the time for which it occupies a thread. */
export function messageWithWork(us: number): Buffer {
  const message = Buffer.from(newMessage());
  message.writeUInt32LE(us);
  return message;
}

/** Occupies this thread, as a calculation does. */
export function workOn(message: Buffer): void {
  const endsAtMs = performance.now() + message.readUInt32LE() / 1_000;
  while (performance.now() < endsAtMs);
}
