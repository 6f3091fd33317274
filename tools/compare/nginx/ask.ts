/** Sends single requests to the temporary nginx, outside of any measurement. */
import { Agent, request as send } from 'node:http';
import type { ParsedRequest } from '#load/requests/parse-request.js';
import { triedHeader } from './harness.js';

export interface Answer {
  /** 0 if there was no response. */
  readonly status: number;
  /** The value of `triedHeader`. */
  readonly tried: string;
}

export type Ask = (request: ParsedRequest) => Promise<Answer>;

export function newAsker(port: number, timeoutMs: number): Disposable & { ask: Ask } {
  const agent = new Agent({ keepAlive: true });
  const ask: Ask = ({ method, path, headers: lines = [], body = '' }) => {
    const own = lines.flatMap((line) => [
      line.slice(0, line.indexOf(':')),
      line.slice(line.indexOf(':') + 1).trim(),
    ]);
    const agentLine = lines.some((line) => /^user-agent:/i.test(line)) ? [] : ['User-Agent', 'tristate'];
    const length =
      body === '' && /^(?:GET|HEAD)$/.test(method) ? [] : ['Content-Length', `${Buffer.byteLength(body)}`];
    const headers = [...own, ...agentLine, ...length];
    const signal = AbortSignal.timeout(timeoutMs);
    const { promise, resolve } = Promise.withResolvers<Answer>();
    send(
      { host: '127.0.0.1', port, agent, method, path, headers, signal, maxHeaderSize: 2 ** 20 },
      (response) => {
        const answer = {
          status: response.statusCode ?? 0,
          tried: String(response.headers[triedHeader] ?? ''),
        };
        response.on('close', () => resolve(answer)).resume();
      },
    )
      .on('error', () => resolve({ status: 0, tried: '' }))
      .end(body);
    return promise;
  };
  return { ask, [Symbol.dispose]: () => agent.destroy() };
}

/** Takes the items in their order, with at most `concurrency` at a time. */
export async function forEachAtOnce<Item>(
  items: readonly Item[],
  concurrency: number,
  take: (item: Item) => Promise<void>,
): Promise<void> {
  const queue = items.values();
  const work = async (): Promise<void> => {
    for (const item of queue) await take(item);
  };
  await Promise.all(Array.from({ length: concurrency }, work));
}
