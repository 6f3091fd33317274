import { AsyncLocalStorage } from 'node:async_hooks';
import { randomUUID } from 'node:crypto';
import type { Problem } from '#contract/errors/problem.js';
import type { DatabaseMetrics } from '../database-metrics.js';
import { ClusterModel, latestWrite } from './cluster-for-test.js';
import type { RequestReads } from './request-reads.js';
import { ConsistentReader } from './consistent-reader.js';
import { SessionTokens } from './session-token.js';
import { Sessions } from './sessions.js';

const config = {
  level: 'read-your-writes',
  readYourWrites: 'token',
  windowMs: 60_000,
  waitMs: 100,
  replicated: true,
} as const;
export const tokens = new SessionTokens('k'.repeat(64));
const currentRequest = new AsyncLocalStorage<RequestReads>();

const uncounted = { inc: (): void => undefined };
const metrics = {
  reads: uncounted,
  readsGivenUp: uncounted,
  readWaits: uncounted,
} as unknown as DatabaseMetrics;

/** Response to a request: the number of the latest visible write, or the code of the rejection. */
interface Answer {
  readonly version: number | undefined;
  readonly code?: string;
  readonly from?: string;
  readonly session?: string;
}

/** Shop with a single number, on a model of the cluster. */
export class ShopModel {
  readonly cluster: ClusterModel;
  readonly sessions: Sessions;
  readonly reader: ConsistentReader;

  constructor(replicas = 2) {
    this.cluster = new ClusterModel(replicas);
    const replicated = replicas > 0;
    const database = { ...this.cluster.database, isReplicated: replicated };
    this.sessions = new Sessions([database], { ...config, stage: 10, hasKey: true }, tokens, (id) => id);
    this.reader = new ConsistentReader(database, { ...config, replicated }, metrics, () =>
      currentRequest.getStore(),
    );
  }

  read(client: ClientModel, consistency: string, own = false): Promise<Answer> {
    return this.request(client, consistency, false, async () => {
      const [row] = await (own ? this.reader.own : this.reader).run(latestWrite, []);
      return row?.version;
    });
  }

  async mayUseCache(client: ClientModel, consistency: string): Promise<boolean> {
    const read = (): Promise<number> => Promise.resolve(Number(this.reader.cacheRequirement().allowed));
    return (await this.request(client, consistency, false, read)).version === 1;
  }

  /** Reads the status of a transaction. */
  poll(client: ClientModel): Promise<Answer> {
    return this.request(
      client,
      'strong',
      false,
      async () => (await this.reader.outcomes.run(latestWrite, []))[0]?.version,
    );
  }

  /** @param after runs between the write and the query for its position */
  write(client: ClientModel, after: () => void = () => undefined): Promise<Answer> {
    return this.request(client, undefined, true, async () => {
      const version = this.cluster.write();
      after();
      return version;
    });
  }

  private async request(
    client: ClientModel,
    consistency: string | undefined,
    wrote: boolean,
    work: () => Promise<number | undefined>,
  ): Promise<Answer> {
    try {
      const requestReads = this.sessions.begin({
        consistency,
        session: client.session,
        bearer: client.bearer,
        isKeyedWrite: wrote && client.sendsKeys,
      });
      await this.sessions.check(requestReads);
      const version = await currentRequest.run(requestReads, work);
      const headers = await this.sessions[wrote ? 'headersAfterWrite' : 'headersOf'](requestReads);
      client.session = headers['X-Session'] ?? client.session;
      const from = headers['X-Read-From'];
      return { version, ...(from === undefined ? {} : { from }), ...pick(headers['X-Session']) };
    } catch (error) {
      return { version: undefined, code: (error as Problem).code };
    }
  }
}

const pick = (session: string | undefined): { session?: string } =>
  session === undefined ? {} : { session };

export class ClientModel {
  session: string | undefined;
  sendsKeys = false;
  /** In this model, the bearer token is the account id. */
  readonly bearer = randomUUID();
}
