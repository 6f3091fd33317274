// A response stays open while its client does not read, and a stream can stay open for hours. Such
// a response counts as answered, so it holds no place among the requests in flight, and its end is no failure.
import { ServerResponse, type IncomingMessage, type OutgoingHttpHeaders } from 'node:http';

/** The event of a response after which its request no longer counts as in flight. It can occur twice. */
export const endEvent = 'settled';

/** Longest pause of a client in reading a complete response. */
const maxUnreadMs = 60_000;

/** An event stream gets a comment after at most twice this time of silence, which is below the timeout of nginx. */
const commentIntervalMs = 1_500;

const streams = new WeakSet<ServerResponse>();

/** True if the caller has got the whole response, or the head of a stream. */
export const isAnswered = (response: ServerResponse): boolean =>
  response.writableFinished || streams.has(response);

/** Emits `endEvent` when the response closes, or is complete and waits only for its client to read. */
export function followEnd(response: ServerResponse): void {
  response.on('close', () => response.emit(endEvent));
  response.on('prefinish', () => {
    // The kernel takes most responses at once. `writableFinished` is false even then, until the next tick.
    if (response.writableLength === 0 || response.destroyed) return;
    streams.add(response);
    response.setTimeout(maxUnreadMs).emit(endEvent);
  });
}

interface Streams {
  /** The class of the server's responses. */
  readonly Response: typeof ServerResponse;
  /** Call this before the server closes. It would wait for event streams in vain, and their clients reconnect elsewhere. */
  readonly endAll: (done: () => void) => void;
}

/** Emits `endEvent` on each response that becomes a stream. Keeps event streams open until the server closes. */
export function followStreams(): Streams {
  const eventStreams = new Set<ServerResponse>();
  let isClosing = false;
  const begin = (response: ServerResponse, headArguments: unknown[]): void => {
    if (response.writableEnded || response.destroyed) return;
    streams.add(response);
    response.emit(endEvent);
    // `getHeaders` may lack the headers that were passed to `writeHead`.
    const head = JSON.stringify([response.getHeaders(), headArguments]);
    if (!/"content-type"[:,]"text\/event-stream/i.test(head) || /"content-encoding"/i.test(head)) return;
    // The request was in flight when the server began to close.
    if (isClosing) return endStream(response);
    eventStreams.add(response);
    keepOpen(response);
    response.once('close', () => eventStreams.delete(response));
  };
  // Node has no event for the head, but sends each head through `writeHead`. With rest parameters, which an implicit
  // constructor has too, this class would cost a cached read a twentieth of its CPU time.
  class Response<Request extends IncomingMessage> extends ServerResponse<Request> {
    constructor(request: Request, options?: object) {
      // @ts-expect-error Node's types lack the options, which its server passes.
      super(request, options);
    }

    override writeHead(status: number, reasonOrHeaders?: unknown, headers?: unknown): this {
      // Fastify passes the length with each complete body, so most responses cost nothing here.
      if ((reasonOrHeaders as OutgoingHttpHeaders | undefined)?.['content-length'] === undefined)
        setImmediate(begin, this, [reasonOrHeaders, headers]);
      return super.writeHead(status, reasonOrHeaders as string, headers as OutgoingHttpHeaders);
    }
  }
  const endAll = (done: () => void): void => {
    isClosing = true;
    for (const response of eventStreams) endStream(response);
    done();
  };
  return { Response, endAll };
}

function endStream(response: ServerResponse): void {
  const { socket } = response;
  // The route can still write an event, which then fails.
  response.on('error', () => undefined).end(() => socket?.destroy());
}

/** Writes a comment after each interval without output. A comment may stand between any two lines of an event stream. */
function keepOpen(response: ServerResponse): void {
  let knownBytes = response.socket?.bytesWritten;
  const timer = setInterval(() => {
    if (response.socket?.bytesWritten === knownBytes && !response.writableEnded) response.write(':\n');
    knownBytes = response.socket?.bytesWritten;
  }, commentIntervalMs);
  response.once('close', () => clearInterval(timer));
}
