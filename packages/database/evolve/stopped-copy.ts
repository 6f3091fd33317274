/**
 * Copies tables with plain SQL while the sources accept no writes. It works as the databases' owners, without a
 * superuser.
 */
import type { Connections } from './connections.js';
import { analyzeTargets, columnList, type CopyPlan, type Flow } from './copy-plan.js';
import { bypassWriteBlock } from './write-block.js';

const maxBatchRows = 2_000;

/**
 * Copies all rows of the plan.
 * @param holder the connections that have locked the source tables with `lockSources`
 */
export async function copyRows(
  holder: Connections,
  plan: CopyPlan,
  onRows: (copied: number) => void,
): Promise<void> {
  let copied = 0;
  await holder.inEach(plan.targets, () => bypassWriteBlock);
  for (const flow of plan.flows) for await (const rows of copyFlow(holder, flow)) onRows((copied += rows));
  await analyzeTargets(holder, plan);
}

/**
 * Copies a table's rows from one source to one target in batches, and yields each batch's size. Values are sent as text,
 * which loses no precision.
 */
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
