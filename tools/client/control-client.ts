import { z } from 'zod';

import { repairDryRunSchema, repairSchema, transactionSchema } from '#contract/control/fault-schemas.js';
import { failingBranchesSchema, type FailingBranch } from '#contract/control/failing-branches.js';
import { topologySchema, verdictSchema, type Topology } from '#contract/control/schemas.js';
import { problemSchema } from '#contract/errors/problem-schema.js';
import type { Product } from '#contract/inventory/products.js';
import { cacheStateSchema } from '#contract/inventory/schemas.js';
import { AdminCalls } from './admin-calls.js';
import { BalancingClient } from './balancing-client.js';
import { DatabaseClient } from './database-client.js';
import { Failure } from './failure.js';
import { FaultsClient } from './faults-client.js';
import type { Call, FrontDoorClient } from './front-door-client.js';
import { MembersClient } from './members-client.js';
import { ProcessesClient } from './processes-client.js';
import { SettingsClient } from './settings-client.js';

export type RecordedTransaction = z.infer<typeof transactionSchema>;
export type Repair = z.infer<typeof repairSchema>;
export type Verdict = z.infer<typeof verdictSchema>;
export type PredictedRepair = z.infer<typeof repairDryRunSchema>['repairs'][number];

const repairTimeoutMs = 60_000;
const predictionTimeoutMs = 150_000;

/** An operator's access to a running shop: /control with the admin token. */
export class ControlClient {
  readonly members: MembersClient;
  readonly database: DatabaseClient;
  readonly balancing: BalancingClient;
  readonly faults: FaultsClient;
  readonly settings: SettingsClient;
  readonly processes: ProcessesClient;
  private readonly admin: AdminCalls;

  constructor(frontDoor: FrontDoorClient, adminToken: string) {
    this.admin = new AdminCalls(frontDoor, adminToken);
    this.members = new MembersClient(this.admin);
    this.database = new DatabaseClient(this.admin);
    this.balancing = new BalancingClient(this.admin);
    this.faults = new FaultsClient(this.admin);
    this.settings = new SettingsClient(this.admin);
    this.processes = new ProcessesClient(this.admin);
  }

  topology(): Promise<Topology> {
    const call = { method: 'GET', path: '/control/topology', timeoutMs: 3_000 } as const;
    return this.admin.request(call, topologySchema, 'The topology could not be read');
  }

  /**
   * Waits at most `waitMs` for the transactions in flight to finish, and checks the invariants.
   *
   * @param maxGids the maximum number of transaction ids to list for each violated invariant; default 1,000
   */
  invariants(waitMs: number, maxGids?: number): Promise<Verdict> {
    const path = `/control/invariants?waitMs=${waitMs}${maxGids === undefined ? '' : `&maxGids=${maxGids}`}`;
    const call = { method: 'GET', path, timeoutMs: waitMs + 90_000 } as const;
    return this.admin.request(call, verdictSchema, 'The invariants could not be checked');
  }

  /** The errors of handlers that keep failing, or of those in one transaction. Show them only to operators. */
  async failingBranches(gid?: string): Promise<FailingBranch[]> {
    const path = `/control/failing-branches${gid === undefined ? '' : `?gid=${encodeURIComponent(gid)}`}`;
    const failure = 'The errors of the branches could not be read';
    return (await this.admin.request({ method: 'GET', path }, failingBranchesSchema, failure)).branches;
  }

  /** Makes every process report its events for this request. Waits a second for processes that are paused. */
  async trace(correlationId: string, ttlMs: number, options: Pick<Call, 'timeoutMs'> = {}): Promise<void> {
    const body = { correlationId, ttlMs };
    const call = { method: 'POST', path: '/control/traces', body, ...options } as const;
    await this.admin.request(call, z.unknown(), 'The order could not be traced');
  }

  async addProduct(body: Product): Promise<void> {
    const call = { method: 'POST', path: '/control/products', body } as const;
    await this.admin.request(call, z.unknown(), `The product ${body.sku} could not be added`);
  }

  async hasCache(): Promise<boolean> {
    const call = { method: 'GET', path: '/control/products/cache' } as const;
    return (await this.admin.request(call, cacheStateSchema, 'The cache could not be found')).enabled;
  }

  /** Deletes a cached product from Redis, or all of them. */
  async evictCached(sku?: string): Promise<void> {
    const path = `/control/products/cache${sku === undefined ? '' : `/${encodeURIComponent(sku)}`}`;
    await this.admin.request({ method: 'DELETE', path }, cacheStateSchema, 'The cache could not be emptied');
  }

  transaction(gid: string): Promise<RecordedTransaction> {
    const call = { method: 'GET', path: `/control/transactions/${encodeURIComponent(gid)}` } as const;
    return this.admin.request(call, transactionSchema, `The transaction ${gid} could not be read`);
  }

  /** @throws Failure with the code `repair-refused`, whose message says what a person has to decide */
  async repair(gid: string, isDryRun = false, isRetry = false): Promise<Repair> {
    const path = `/control/transactions/${encodeURIComponent(gid)}/repair${isRetry ? '?isRetry=true' : ''}`;
    const call = { method: isDryRun ? 'GET' : 'POST', path, timeoutMs: repairTimeoutMs };
    const failure = `The transaction ${gid} could not be ${isDryRun ? 'examined' : 'repaired'}`;
    const answer = await this.admin.request(call, repairSchema.or(problemSchema), failure, [409]);
    if ('code' in answer) throw new Failure(answer.detail ?? answer.title, { code: answer.code });
    return answer;
  }

  /** Returns the results that the repairs would have if they ran in this order. */
  async predictRepairs(gids: readonly string[]): Promise<PredictedRepair[]> {
    const call = {
      method: 'POST',
      path: '/control/repair-dry-runs',
      body: { gids },
      timeoutMs: predictionTimeoutMs,
    };
    const failure = 'The repairs could not be examined';
    const answer = await this.admin.request(call, repairDryRunSchema.or(problemSchema), failure, [409]);
    if ('code' in answer)
      return gids.map((gid) => ({ gid, result: 'refused', detail: answer.detail ?? answer.title }));
    return answer.repairs;
  }
}
