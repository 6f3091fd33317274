import type { Duplex } from 'node:stream';
import type pg from 'pg';

/** The method with which pg begins to parse the server's messages. Its types leave it out. */
interface Parsing {
  attachListeners(stream: Duplex): void;
}

/**
 * A server without TLS answers the request for it with `N`, and the protocol then allows a plain start on the same
 * connection (PostgreSQL's manual, "SSL Session Encryption"). pg fails instead, so this replaces its listener for that
 * answer. Call it directly after `connect` of a client with `ssl`.
 */
export function continueWithoutTlsIfRefused(connection: pg.Connection): void {
  const { stream } = connection;
  const listenersOfPg = stream.listeners('data') as ((answer: Buffer) => void)[];
  stream.removeAllListeners('data');
  stream.once('data', (answer: Buffer) => {
    if (answer.toString() === 'N') {
      (connection as pg.Connection & Parsing).attachListeners(stream);
      // At this event, the client sends its startup message.
      connection.emit('sslconnect');
    } else for (const listener of listenersOfPg) listener(answer);
  });
}
