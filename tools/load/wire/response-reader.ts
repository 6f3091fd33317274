import { isRejection } from '#contract/errors/outcome.js';
import { ChunkedBody } from './chunked-body.js';
import { neededFields, parseHead, type ResponseHead } from './response-head.js';

export { isRejection, type ResponseHead };

const maxHeadBytes = 256 * 1024;
/** Most heads end within these bytes, so that the body need not be decoded. */
const usualHeadBytes = 768;
/** A lone LF may end a line (RFC 9112, section 2.2). */
const headEnd = /\n\r?\n/;
const maxRejectionBytes = 4_096;
const problemCode = /"code": ?"([a-z]+(?:-[a-z]+)*)"/;
const orderLocation = /\nlocation: *\/api\/orders\/([\w-]+)/i;
const sessionField = /\nx-session: *(\S+)/i;

/**
 * Finds the end of each HTTP/1.1 response on a connection with one request at a time. Bodies are skipped, except for
 * the code of a rejection or of a server's error, which decides the outcome. A response in one packet is not copied.
 */
export class ResponseReader {
  /** A part of the response has arrived. If the connection ends now, the server may have executed the request. */
  hasBegun = false;
  /** The request is a HEAD, whose response has no body, whatever its fields say. */
  expectsNoBody = false;
  private head: ResponseHead | undefined;
  /** Infinity for a body that ends with the connection. */
  private bodyLeft = 0;
  private chunks: ChunkedBody | undefined;
  private partial: Buffer | undefined;
  private rejection = '';
  private readonly neededField: RegExp;

  /** @param readsDetails also reads the code of every error, and the id and the session of an order */
  constructor(
    private readonly readsDetails = false,
    private readonly groupHeader = 'x-served-by',
  ) {
    this.neededField = neededFields(groupHeader);
  }

  /** Processes a packet without keeping it. Returns the response when it is complete. */
  push(chunk: Buffer): ResponseHead | undefined {
    this.hasBegun = true;
    const bytes = this.partial === undefined ? chunk : Buffer.concat([this.partial, chunk]);
    this.partial = undefined;
    let at = 0;
    while (this.head === undefined) {
      const text = findHead(bytes, at, usualHeadBytes) ?? findHead(bytes, at, maxHeadBytes);
      if (text === undefined) {
        if (bytes.length - at > maxHeadBytes) throw new Error('The head of the response is too long');
        // The memory of the packet is reused.
        this.partial = Buffer.from(bytes.subarray(at));
        return undefined;
      }
      this.takeHead(text);
      at += text.length;
    }
    const { status } = this.head;
    if (status >= (this.readsDetails ? 400 : 500) || isRejection(status))
      this.rejection += bytes.toString('latin1', at, at + maxRejectionBytes - this.rejection.length);
    return this.takeBody(bytes, at);
  }

  /** The server has closed the connection in order. Returns the response if that completes it. */
  end(): ResponseHead | undefined {
    return this.bodyLeft === Infinity ? this.complete() : undefined;
  }

  private takeHead(text: string): void {
    const { head, framing } = parseHead(text, this.neededField, this.groupHeader);
    // Any number of interim responses may precede the final one (RFC 9110, section 15.2).
    if (head.status < 200) return;
    const namesOrder = this.readsDetails && (head.status === 201 || head.status === 202);
    const orderId = namesOrder ? orderLocation.exec(text)?.[1] : undefined;
    const session = orderId !== undefined && head.status === 201 ? sessionField.exec(text)?.[1] : undefined;
    this.head =
      orderId === undefined ? head : { ...head, orderId, ...(session !== undefined && { session }) };
    if (this.expectsNoBody) this.bodyLeft = 0;
    else if (framing === 'chunked') this.chunks = new ChunkedBody();
    else this.bodyLeft = framing === 'until-close' ? Infinity : framing;
  }

  private takeBody(bytes: Buffer, from: number): ResponseHead | undefined {
    if (this.chunks !== undefined) {
      const end = this.chunks.push(bytes, from);
      if (end === undefined) return undefined;
      this.chunks = undefined;
      this.bodyLeft = end - bytes.length;
    } else {
      this.bodyLeft -= bytes.length - from;
    }
    if (this.bodyLeft > 0) return undefined;
    if (this.bodyLeft < 0) throw new Error('More data than one response arrived');
    return this.complete();
  }

  private complete(): ResponseHead | undefined {
    const { head, rejection } = this;
    this.head = undefined;
    this.hasBegun = false;
    this.rejection = '';
    const code = rejection === '' ? undefined : problemCode.exec(rejection)?.[1];
    return head === undefined || code === undefined ? head : { ...head, code };
  }
}

/** The head that begins at `from`, with its empty line, if it ends within `maxBytes`. */
function findHead(bytes: Buffer, from: number, maxBytes: number): string | undefined {
  const text = bytes.toString('latin1', from, from + maxBytes);
  const end = headEnd.exec(text);
  return end === null ? undefined : text.slice(0, end.index + end[0].length);
}
