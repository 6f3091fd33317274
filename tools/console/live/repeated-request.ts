import { Agent, get, type OutgoingHttpHeaders } from 'node:http';
import { text } from 'node:stream/consumers';

/** As `fetch` names it. */
class TimeoutError extends Error {
  override readonly name = 'TimeoutError';
}

/** A connection that the server closed while no request was in flight. */
class IdleConnectionClosed extends Error {}

/**
 * Sends the same GET request again and again. The console does so with each process twice a second, where `fetch` would
 * need three times the CPU time.
 */
export class RepeatedRequest {
  private readonly agent = new Agent({ keepAlive: true, maxSockets: 1 });

  constructor(
    private readonly url: string,
    private readonly headers: OutgoingHttpHeaders,
    private readonly timeoutMs: number,
  ) {}

  /**
   * @returns the text of the response, whatever its status
   * @throws Error named TimeoutError if the server is silent, and another one if it refuses or closes the connection
   */
  async send(): Promise<string> {
    try {
      return await this.sendOnce();
    } catch (error) {
      if (error instanceof IdleConnectionClosed) return this.sendOnce();
      throw error;
    }
  }

  private sendOnce(): Promise<string> {
    const { url, agent, headers, timeoutMs } = this;
    return new Promise((resolve, reject) => {
      const request = get(url, { agent, headers }, (response) => {
        text(response).then(resolve, reject);
      });
      const silence = setTimeout(() => {
        request.destroy(new TimeoutError(`No response within ${timeoutMs} ms`));
      }, timeoutMs);
      request.on('close', () => clearTimeout(silence));
      request.on('error', (error: NodeJS.ErrnoException) => {
        reject(request.reusedSocket && error.code === 'ECONNRESET' ? new IdleConnectionClosed() : error);
      });
    });
  }
}
