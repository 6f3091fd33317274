import type { PricedOrder } from '#services/order/domain/order-execution.js';
import { threePhaseName } from '#transactions/participant/three-phase-branches.js';
import { recordOrder, type OrderStatements } from './order-statements.js';
import { renderExecute, renderScript } from './pgbench-script.js';
import type { RecordedStatement } from './recording-sql.js';

export type OrderCase = 'saga' | 'tcc' | '2pc' | '3pc' | 'local';

/** Orders for random products, or all for the same one. */
export type Skew = 'spread' | 'hot';

/** Number of products with sufficient stock in the shop; the database of the limit has as many. */
export const productCount = 192;
export const customerCount = 64;
export const priceMinor = 2990;

/** Numbers of three digits, so that they can be written into ids and skus as they are. */
const firstNumber = 100;

/**
 * Ids consist of decimal digits, which are also hexadecimal, since pgbench can only generate a UUID with a
 * further round trip. They increase like UUIDv7, so that indexes grow at their end.
 */
const gid = ':n-0000-7000-8000-000000000:c';
/** Id of the account whose number is in the variable c of pgbench. */
export const accountPattern = '00000000-0000-7000-8000-000000000:c';

export const accountIds = Array.from({ length: customerCount }, (_, index) =>
  accountPattern.replace(':c', String(firstNumber + index)),
);
export const skuOf = (index: number): string => `BEN-CHM-${firstNumber + index}`;

/** Order that every client of pgbench repeats, with variables of pgbench. */
export function newOrder(protocol: OrderCase): PricedOrder {
  return {
    id: gid,
    accountId: accountPattern,
    idempotencyKey: `limit-${gid}`,
    requestHash: 'x'.repeat(43),
    protocol,
    status: 'PENDING',
    items: [{ sku: skuOf(0).replace(String(firstNumber), ':s'), quantity: 1, priceMinor }],
    totalMinor: priceMinor,
    createdAt: '2026-01-01T00:00:00.000Z',
  };
}

/** pgbench script for one order, with exactly the statements and transactions of the services. */
export async function renderOrderScript(protocol: OrderCase, skew: Skew = 'spread'): Promise<string> {
  const order = await recordOrder(newOrder(protocol));
  const steps = await bodies[protocol](order);
  const statements = new Map(steps.flatMap((step) => (typeof step === 'string' ? [] : [[step.name, step]])));
  const body = steps.map((step) => (typeof step === 'string' ? step : renderExecute(step)));
  const variables = [
    'n :n + 1',
    `c ${firstNumber} + :client_id`,
    skew === 'hot' ? `s ${firstNumber}` : `s random(${firstNumber}, ${firstNumber + productCount - 1})`,
  ];
  return renderScript(variables, [...statements.values()], body);
}

/** A statement, or a command that PostgreSQL does not prepare. */
type Step = RecordedStatement | string;

const bodies: Record<OrderCase, (order: OrderStatements) => Promise<Step[]>> = {
  local: async ({ insert, branches }) => ['BEGIN;', insert, ...branches.map(({ apply }) => apply), 'COMMIT;'],
  saga: async ({ insert, branches, log }) => [
    insert,
    await log('begin'),
    ...branches.map(({ apply }) => apply),
    await log('end'),
  ],
  // An unforced begin record joins the write of the commit record.
  tcc: async ({ insert, branches, log, acknowledge }) => [
    insert,
    ...branches.map((branch) => branch.try),
    await log('begin', 'commit'),
    ...branches.map(({ confirm }) => confirm),
    await log('end'),
    acknowledge,
  ],
  '2pc': async ({ insert, branches, log, acknowledge }) => [
    insert,
    ...branches.flatMap(({ apply }, branch) => prepared(apply, nameOf(branch))),
    await log('begin', 'commit'),
    ...branches.map((_, branch) => `COMMIT PREPARED '${nameOf(branch)}';`),
    await log('end'),
    acknowledge,
  ],
  '3pc': async ({ insert, branches, log, acknowledge }) => [
    insert,
    await log('begin'),
    ...branches.flatMap(({ apply }, branch) => prepared(apply, threePhaseName({ gid, branch }))),
    await log('pre-commit'),
    ...branches.map(({ preCommit }) => preCommit),
    ...branches.map((_, branch) => `COMMIT PREPARED '${threePhaseName({ gid, branch })}';`),
    await log('commit', 'end'),
    acknowledge,
  ],
};

function prepared(statement: RecordedStatement, name: string): Step[] {
  return ['BEGIN;', statement, `PREPARE TRANSACTION '${name}';`];
}

const nameOf = (branch: number): string => `${gid}/${branch}`;
