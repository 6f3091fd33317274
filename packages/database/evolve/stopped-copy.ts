/** Copies with plain SQL while the sources accept no writes. It needs only the owners of the databases. */
import { requireEqual } from './compare.js';
import { withConnections, type Connect, type Connections } from './connections.js';
import { analyzeTargets, columnList, countRows, planCopy, type CopyPlan, type Flow } from './copy-plan.js';
import { findCustomerData } from './customer-data.js';
import type { Move } from './moves.js';
import { blockWrites, fenceSources, fenceTargets, liftFences, passFence, readFence } from './write-fence.js';

const maxBatchRows = 2_000;
const lockTimeoutMs = 30_000;

/** @param holder has blocked the writes of the sources */
export async function copyRows(
  holder: Connections,
  plan: CopyPlan,
  onRows: (copied: number) => void,
): Promise<void> {
  let copied = 0;
  await holder.inEach(plan.targets, () => passFence);
  for (const flow of plan.flows) for await (const rows of copyFlow(holder, flow)) onRows((copied += rows));
  await analyzeTargets(holder, plan);
}

/** Values travel as text, which PostgreSQL reads back without loss. */
async function* copyFlow(
  connections: Connections,
  { table, source, target, inSource }: Flow,
): AsyncGenerator<number> {
  const { name, columns } = table;
  const asText = columns.map((column) => `${column.name}::text`).join(', ');
  const insert = `
    INSERT INTO ${name} (${columnList(table)})
    SELECT ${columns.map(({ type }, index) => `(texts ->> ${index})::${type}`).join(', ')}
    FROM jsonb_array_elements($1::jsonb) AS texts`;
  await connections.query(
    source,
    `DECLARE copied CURSOR FOR SELECT json_build_array(${asText})::text AS texts FROM ${name} WHERE ${inSource}`,
  );
  for (;;) {
    const rows = await connections.query<{ texts: string }>(source, `FETCH ${maxBatchRows} FROM copied`);
    if (rows.length === 0) break;
    await connections.query(target, insert, [`[${rows.map(({ texts }) => texts).join()}]`]);
    yield rows.length;
  }
  await connections.query(source, 'CLOSE copied');
}

export interface StoppedMove {
  readonly outcome: 'copied' | 'already-done';
  readonly rowsMoved: number;
}

/**
 * Moves the data into migrated targets, without a record outside of the databases: the last fence of a source is the
 * point of no return. After an interruption, a second call starts afresh or completes the move.
 *
 * @throws Error if a target has customers' data, or if the copy differs. The sources then accept writes again.
 */
export function moveStopped(connect: Connect, moves: readonly Move[], stage: number): Promise<StoppedMove> {
  return withConnections(connect, async (connections) => {
    const plan = await planCopy(connections, moves);
    const fencedAs = async (side: string, databases: readonly string[]): Promise<string[]> => {
      const sides = await Promise.all(databases.map((database) => readFence(connections, database)));
      return databases.filter((_, index) => sides[index] === side);
    };
    const fenced = await fencedAs('source', plan.sources);
    const unfinished = await fencedAs('target', plan.targets);
    const open = plan.targets.filter((target) => !unfinished.includes(target));
    const found = await findCustomerData(connections, open, []);
    const isCopied = fenced.length === plan.sources.length;
    if (isCopied && unfinished.length === 0) {
      if (found.length === 0 && (await findCustomerData(connections, plan.sources, [])).length > 0)
        throw new Error(
          `The data of ${fenced.join(', ')} has moved to other databases than ${open.join(', ')}.`,
        );
      return { outcome: 'already-done', rowsMoved: 0 };
    }
    if (!isCopied) {
      if (found.length > 0)
        throw new Error(
          `Stage ${stage} has data of its own (${found.join(', ')}), so nothing was copied. Drop or rename these databases, or change the stage without carrying the data.`,
        );
      await liftFences(connections, fenced);
      await fenceTargets(connections, plan);
      await blockWrites(connections, plan, lockTimeoutMs);
      await copyRows(connections, plan, () => undefined);
      await requireEqual(connections, plan);
      await fenceSources(connections, plan, stage);
    }
    await liftFences(connections, plan.targets);
    return { outcome: 'copied', rowsMoved: await countRows(connections, plan) };
  });
}
