import { ChunkedBody } from './chunked-body.js';

const headEnd = Buffer.from('\r\n\r\n');
const contentLength = /\r\ncontent-length: *(\d+)/i;
const chunked = /\r\ntransfer-encoding: *chunked/i;
const closing = /\r\nconnection: *close/i;
const servedBy = /\r\nx-served-by: *([^\r]*)/i;
const retryAfter = /\r\nretry-after: *(\d+)/i;
/** Statuses that reject a request for now. A 202 has the header too, and is no rejection. */
const rejecting = new Set([429, 503]);

export interface ResponseHead {
  readonly status: number;
  /** The server closes the connection after this response. */
  readonly closes: boolean;
  /** Process that responded, from X-Served-By; empty without the header. */
  readonly servedBy: string;
  /** How long a rejected client should wait; 0 for all others. */
  readonly retryAfterMs: number;
}

/**
 * Finds the end of each HTTP/1.1 response on a connection with one request at a time. It reads only the
 * status, the length, the process that responded, and whether the connection stays open. A response in one
 * packet is not copied.
 */
export class ResponseReader {
  private head: ResponseHead | undefined;
  private bodyLeft = 0;
  private chunks: ChunkedBody | undefined;
  private partial: Buffer | undefined;

  /**
   * A part of the response has arrived. If the connection ends now, the server may have executed the request.
   */
  get hasBegun(): boolean {
    return this.head !== undefined || this.partial !== undefined;
  }

  /** Processes a packet without keeping it. Returns the response when it is complete. */
  push(chunk: Buffer): ResponseHead | undefined {
    if (this.head !== undefined) return this.takeBody(chunk, 0);
    const bytes = this.partial === undefined ? chunk : Buffer.concat([this.partial, chunk]);
    const end = bytes.indexOf(headEnd);
    if (end === -1) {
      // The memory of the packet is reused.
      this.partial = bytes === chunk ? Buffer.from(chunk) : bytes;
      return undefined;
    }
    this.partial = undefined;
    this.takeHead(bytes.toString('latin1', 0, end));
    return this.takeBody(bytes, end + headEnd.length);
  }

  private takeHead(text: string): void {
    const status = Number(text.slice(9, 12));
    this.head = {
      status,
      closes: closing.test(text),
      servedBy: servedBy.exec(text)?.[1] ?? '',
      retryAfterMs: rejecting.has(status) ? 1_000 * Number(retryAfter.exec(text)?.[1] ?? 0) : 0,
    };
    const length = contentLength.exec(text)?.[1];
    if (length !== undefined) this.bodyLeft = Number(length);
    else if (chunked.test(text)) this.chunks = new ChunkedBody();
    // RFC 9112, section 6.3: these responses have no body.
    else if (status === 204 || status === 304) this.bodyLeft = 0;
    else throw new Error(`Cannot read a response without a length:\n${text}`);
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
    const { head } = this;
    this.head = undefined;
    return head;
  }
}
