import { readFileSync } from 'node:fs';
import { z } from 'zod';

import { Failure } from '#client/failure.js';
import { requireRun } from '../../state/require-run.js';
import { proxyName, type ProxyUser } from './plan-tcp-proxy.js';
import type { Separation } from './separation.js';
import { proxyStates, type ProxyState, type TcpProxyStatus } from './tcp-proxy.js';

const statusSchema = z.object({
  name: z.string(),
  state: z.enum(proxyStates),
  leftMs: z.number().nullable(),
}) satisfies z.ZodType<TcpProxyStatus>;

const timeoutMs = 5_000;

/** Disturbs the network of a shop that runs with `up --network-faults`. */
export class TcpProxyClient {
  constructor(
    private readonly port: number,
    private readonly adminToken: string,
  ) {}

  static ofRun(statePath: string): TcpProxyClient {
    const { state, run } = requireRun(statePath);
    const process = run.processes.find(({ kind }) => kind === 'tcp-proxy');
    if (process === undefined) {
      throw new Failure('The shop has no TCP proxy: start it with `npx tristate up --network-faults`.');
    }
    return new TcpProxyClient(process.port, readFileSync(state.adminTokenPath, 'utf8').trim());
  }

  list(): Promise<TcpProxyStatus[]> {
    return this.call('GET', '/proxies', z.array(statusSchema));
  }

  /** Disturbs the connections of `user` to a server, for at most `ttlMs`. */
  async set(user: ProxyUser, member: string, state: ProxyState, ttlMs: number): Promise<void> {
    await this.change(proxyName(user, member), state, ttlMs);
  }

  /**
   * Cuts a database server off from services, the database failover and the other servers, or a member of the store from
   * the other members.
   */
  async isolate(member: string, state: ProxyState, ttlMs: number): Promise<void> {
    const proxies = (await this.list()).filter(({ name }) => name.split('->').includes(member));
    await Promise.all(proxies.map(({ name }) => this.change(name, state, ttlMs)));
  }

  /**
   * Adds latency to the network links of a process. If `delayMs` is undefined, it cuts these links instead.
   * @returns the id of the fault
   */
  async addFault(
    process: string,
    forMs: number,
    delayMs: number | undefined,
    links: Omit<Separation, 'process'> = {},
  ): Promise<string> {
    const fault = { process, forMs, delayMs, with: links.with, from: links.from };
    return (await this.call('POST', '/faults', z.object({ id: z.string() }), fault)).id;
  }

  /** @returns whether the fault has hit a connection */
  async endFault(id: string): Promise<boolean> {
    return (await this.call('DELETE', `/faults/${id}`, z.object({ acted: z.boolean() }))).acted;
  }

  async openAll(): Promise<void> {
    await this.call('DELETE', '/proxies', z.array(statusSchema));
  }

  private async change(name: string, state: ProxyState, ttlMs: number): Promise<void> {
    await this.call('PUT', `/proxies/${encodeURIComponent(name)}`, statusSchema, { state, ttlMs });
  }

  private async call<T>(method: string, path: string, schema: z.ZodType<T>, body?: unknown): Promise<T> {
    const response = await fetch(`http://127.0.0.1:${this.port}${path}`, {
      method,
      headers: { authorization: `Bearer ${this.adminToken}` },
      signal: AbortSignal.timeout(timeoutMs),
      ...(body !== undefined && { body: JSON.stringify(body) }),
    });
    const text = await response.text();
    if (!response.ok)
      throw new Failure(`The TCP proxy rejects ${method} ${path}: ${response.status} ${text}`);
    return schema.parse(JSON.parse(text));
  }
}
