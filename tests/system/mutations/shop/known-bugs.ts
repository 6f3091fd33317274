/** A bug that the shop had, or could have: a text of a source file, and what puts the bug in its place. */
export interface KnownBug {
  readonly bug: string;
  readonly file: string;
  /** Occurs once in the file, so that renames elsewhere leave it alone. */
  readonly search: string;
  readonly replacement: string;
  /** A pattern of the one test file that must fail. */
  readonly suite: string;
}

export const knownBugs: readonly KnownBug[] = [
  {
    bug: 'answers: an order is CONFIRMED as soon as its own branch has committed',
    file: 'services/order/adapters/orders.ts',
    search: 'WHERE order_id = id) IS TRUE',
    replacement: 'WHERE false) IS TRUE',
    suite: 'tests/npm-test/engine/coordinated-orders.test',
  },
  {
    bug: 'answers: a synchronous failover loses sessions',
    file: 'packages/database/consistency/current-wal.ts',
    search: 'this.members.wasKeptWhole?.(ended) !== true',
    replacement: 'location > end',
    suite: 'tests/system/samples/histories.test',
  },
  {
    bug: 'answers: an order for a new product gets unknown-sku from a lagging replica',
    file: 'services/inventory/adapters/products.ts',
    search: 'this.primary.run(prices',
    replacement: `((this.primary as import('#database/postgres/database.js').Database).members.replicas().at(-1) ?? this.primary).run(prices`,
    suite: 'tests/system/samples/histories.test',
  },
  {
    bug: 'answers: an order for a new product gets unknown-sku from the cached prices',
    file: 'services/order/domain/price-list.ts',
    search: 'if (priceMinor !== undefined) this.known.set(sku, { priceMinor, atMs });',
    replacement: 'this.known.set(sku, { priceMinor: priceMinor as number, atMs });',
    suite: 'tests/system/samples/histories.test',
  },
  {
    bug: 'answers: a retry from a lost session gets 409',
    file: 'packages/database/consistency/sessions.ts',
    search: 'headers.isKeyedWrite !== true',
    replacement: 'headers.bearer !== null',
    suite: 'packages/database/consistency/session-loss.test',
  },
  {
    bug: 'one database: an order pays a price that has since fallen',
    file: 'services/inventory/adapters/stock-statements.ts',
    search: 'WHEN price_minor <> quoted THEN 2',
    replacement: 'WHEN price_minor > quoted THEN 2',
    suite: 'tests/npm-test/engine/participant.test',
  },
  {
    bug: 'one database: a product is sold once more than there is',
    file: 'services/inventory/adapters/stock-statements.ts',
    search: 'WHEN available < quantity THEN 3',
    replacement: 'WHEN available + 1 < quantity THEN 3',
    suite: 'tests/npm-test/engine/participant.test',
  },
  {
    bug: 'several databases: a rejected order keeps its stock',
    file: 'services/order/domain/best-effort-execution.ts',
    search: 'done.toReversed()',
    replacement: 'done.slice(1)',
    suite: 'tests/system/integration/sharded-orders.test',
  },
  {
    bug: 'REST: a missing answer counts as a rejection',
    file: 'services/order/adapters/stage-9/remote-branch-calls.ts',
    search: "outcome === 'failure' ? 'not-begun' : 'unknown'",
    replacement: "'not-begun'",
    suite: 'tests/system/e2e/on-demand/contract.stage-09.test',
  },
  {
    bug: 'gRPC: an order that is sent again counts as a new one',
    file: 'packages/transactions/client/coordinator-channels.ts',
    search: 'ask.resumed || sentBefore',
    replacement: 'ask.resumed',
    suite: 'tests/npm-test/engine/coordinator-channels.test',
  },
  {
    bug: '2PC: a prepared batch of an earlier release ends before all of its decisions',
    file: 'packages/transactions/participant/legacy-batches.ts',
    search: 'decisions.length < batch.branches.length',
    replacement: 'decisions.length === 0',
    suite: 'tests/npm-test/engine/participant-two-phase.test',
  },
  {
    bug: 'coordinator: a takeover misses the older of two open transactions',
    file: 'services/coordinator/adapters/log-statements.ts',
    search: 'SELECT min(seq) FROM coordinator.log AS begun',
    replacement: 'SELECT max(seq) FROM coordinator.log AS begun',
    suite: 'tests/system/integration/transaction-log.test',
  },
  {
    bug: 'coordinator: a branch in doubt is aborted before the log is read',
    file: 'services/coordinator/domain/in-doubt.ts',
    search: 'private hasRecovered = false;',
    replacement: 'private hasRecovered = true;',
    suite: 'services/coordinator/domain/in-doubt.test',
  },
  {
    bug: 'coordinator: a late first request is taken for a new transaction',
    file: 'services/coordinator/domain/active-coordinator.ts',
    search: 'gid <= this.maxEarlierGid',
    replacement: 'false',
    suite: 'tests/npm-test/engine/coordinated-orders.test',
  },
  {
    bug: 'replicas: a session reads what is older than its own write',
    file: 'packages/database/consistency/route.ts',
    search: 'if (place > minLsn) minLsn = place;',
    replacement: 'if (place < minLsn) minLsn = place;',
    suite: 'tests/system/integration/consistency.test',
  },
  {
    bug: 'cache: a write leaves the old value in Redis',
    file: 'packages/cache/cache.ts',
    search: 'await this.invalidations.add(ids);',
    replacement: 'await Promise.resolve();',
    suite: 'tests/system/integration/cache-writes.test',
  },
  {
    bug: 'nginx: an order is sent to a second instance after a missing answer',
    file: 'packages/nginx/front-door.ts',
    search: 'proxy_next_upstream error timeout http_502;',
    replacement: 'proxy_next_upstream error timeout http_502 non_idempotent;',
    suite: 'packages/nginx/front-door.test',
  },
  {
    bug: 'chart: containers may write to their file system',
    file: 'charts/tristate/templates/_pods.tpl',
    search: 'readOnlyRootFilesystem: true',
    replacement: 'readOnlyRootFilesystem: false',
    suite: 'tests/system/chart/security.test',
  },
  {
    bug: 'launcher: a start does not notice that its port is in use',
    file: 'tools/launcher/system/ports.ts',
    search: "if (state === 'in-use')",
    replacement: 'if (state === undefined)',
    suite: 'tests/system/e2e/launcher.test',
  },
  {
    bug: 'initiator: a paid transfer is answered with "nothing was written"',
    file: 'packages/transactions/initiator/initiator.ts',
    search: 'resumed).catch((error: unknown) => {',
    replacement: 'resumed).catch((error: unknown) => {\n      if (error) throw error;',
    suite: 'tests/system/database/no-effect.test',
  },
  {
    bug: 'several databases: a stored order is answered with "nothing was written"',
    file: 'services/order/domain/best-effort-execution.ts',
    search: 'this.logger.warn(',
    replacement: 'if (error) throw error;\n      this.logger.warn(',
    suite: 'tests/system/database/no-effect.test',
  },
  {
    bug: 'verify: the debit of an added service needs an order',
    file: 'packages/transactions/audit/participant-book.ts',
    search: 'AS entry WHERE NOT',
    replacement: 'AS entry WHERE true OR NOT',
    suite: 'tests/system/database/added-initiator.test',
  },
  {
    bug: 'retention: a direct caller of the coordinator loses its outcome',
    file: 'services/coordinator/adapters/log-records.ts',
    search: 'THEN body IS NULL',
    replacement: 'THEN true',
    suite: 'tests/system/database/added-initiator.test',
  },
  {
    bug: 'retention: only orders limit a page',
    file: 'services/control-plane/domain/retention.ts',
    search: '[orders.last, ...ends]',
    replacement: '[orders.last]',
    suite: 'tests/system/database/transfers.test',
  },
  {
    bug: 'resume loop: the oldest records hold back all others',
    file: 'packages/transactions/client/resume-loop.ts',
    search: '? end : 0',
    replacement: '? 0 : 0',
    suite: 'packages/transactions/client/resume-loop.test',
  },
  {
    bug: 'none: the deposit of a transfer is taken back',
    file: 'packages/protocols/commit/none/none.ts',
    search: 'branchCount - 1 : undefined',
    replacement: 'branchCount - 1 : branchCount - 1',
    suite: 'tests/system/database/transfers.test',
  },
];
