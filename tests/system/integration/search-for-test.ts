import type { ProductPage } from '#contract/inventory/products.js';
import { ConsistentReader } from '#database/consistency/consistent-reader.js';
import { onlyCluster, SessionPositions } from '#database/consistency/session-positions.js';
import { SessionTokens } from '#database/consistency/session-token.js';
import { Sessions } from '#database/consistency/sessions.js';
import { Problem } from '#contract/errors/problem.js';
import { currentReading, runInScope } from '#service-kit/logging/correlation.js';
import type { Database } from '#database/postgres/database.js';
import { startPosition } from '#database/postgres/position.js';
import { searchProducts } from '#services/search/domain/search-products.js';
import { IndexFollower } from '#services/search/adapters/index-follower.js';
import { PostgresProducts } from '#services/search/adapters/stored-products.js';
import { byLabel } from './cache-for-test.js';
import { newMetricsForTest, silent } from './postgres-for-test.js';

const key = 'k'.repeat(64);
const sessionTokens = new SessionTokens(key);

interface Asked {
  /** Part of a name or sku. */
  readonly query: string;
  readonly page?: number;
  readonly pageSize?: number;
  /** X-Consistency */
  readonly consistency?: string;
  /** X-Session */
  readonly session?: string;
}

interface Answered extends ProductPage {
  readonly skus: readonly string[];
  readonly headers: Record<string, string>;
}

/** Search process with a real database. It updates its index only on request. */
export class SearchForTest {
  private readonly sessions: Sessions;
  private readonly index: IndexFollower;
  private readonly products: PostgresProducts;
  private readonly metrics = newMetricsForTest();

  constructor(private readonly database: Database) {
    const replicated = database.members.replicas().length > 0;
    const consistency = {
      level: 'read-your-writes',
      readYourWrites: 'token',
      windowMs: 60_000,
      waitMs: 100,
      replicated,
    } as const;
    const { metrics } = this;
    this.sessions = new Sessions(
      [database],
      { ...consistency, stage: 10, hasKey: replicated },
      sessionTokens,
      () => undefined,
    );
    const reader = new ConsistentReader(database, consistency, metrics, currentReading);
    this.index = new IndexFollower({ reader, members: database.members, metrics, logger: silent });
    this.products = new PostgresProducts(reader);
  }

  /** Runs `work` like an incoming request. @throws Problem */
  async find({ query, page = 1, pageSize = 100, consistency, session }: Asked): Promise<Answered> {
    const requestReads = this.sessions.begin({ consistency, session, bearer: undefined });
    await this.sessions.check(requestReads);
    const found = await runInScope({ correlationId: 'test', requestReads }, () =>
      searchProducts(this.index, this.products, { query, page, pageSize }),
    );
    const headers = this.sessions.headersOf(requestReads);
    return { ...found, skus: found.items.map(({ sku }) => sku), headers };
  }

  /** Code of the resulting problem. */
  async refusalOf(asked: Asked): Promise<string> {
    return this.find(asked).then(
      () => 'answered',
      (error: unknown) => (error instanceof Problem ? error.code : String(error)),
    );
  }

  /** The token of a client that has just written something, which the database's log holds. */
  async sessionAfterWrite(): Promise<string> {
    const written = await this.database.position();
    const positions = new SessionPositions(
      0,
      new Map([[onlyCluster, { written, seen: startPosition, gaps: 0 }]]),
    );
    return sessionTokens.issue({ account: undefined, positions, wroteAtMs: Date.now() });
  }

  /** Number of updates that requests caused, by server. */
  catchUps(): Promise<Record<string, number>> {
    return byLabel(this.metrics.searchCatchUps, 'from');
  }

  /** Starts the periodic updates, like the real process. */
  start(): Promise<void> {
    return this.index.start();
  }

  close(): void {
    this.index.close();
  }
}
