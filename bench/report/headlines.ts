import type { Section } from './section.js';

/** Returns the leading number of a table cell. @param row the first cells of its row, joined by ` | ` */
type ReadFigure = (title: string, row: string, column: string) => string;

/** Returns the sentences with which docs/reference/results.md begins. Each measured number is read from a table of that page. */
export function renderHeadlines(sections: readonly Section[]): string[] {
  const figure: ReadFigure = (title, row, column) => {
    const { columns = [], rows = [] } = sections.find((section) => section.title === title)?.measured ?? {};
    const cells = rows.find((candidate) => `${candidate.join(' | ')} |`.startsWith(`${row} |`));
    const number = /^[\d.,]*\d/.exec(cells?.[columns.indexOf(column)] ?? '')?.[0];
    if (number === undefined) throw new Error(`"${title}" has no number in row "${row}", column "${column}"`);
    return `**${number}**`;
  };
  const gainOf = (step: string): string => figure('Steps', step, 'after ÷ before');
  return [
    `Without batching on either side, the services of stage 10 [sell](#steps) ${gainOf('large-machine')} times the orders of the single process of stage 1.`,
    `With 16 clients, the saga [confirms](#saga-beside-dbos) ${figure('Saga beside DBOS', '16', 'rate, saga ÷ DBOS')} times the orders of the same workflow in DBOS. Without its batches, it confirms ${figure('Saga beside DBOS', '16, no batching', 'rate, saga ÷ DBOS')} times as many.`,
    `A catalogue of 5,000 cached products [is read](#cached-reads) at ${figure('Cached reads', '5000', 'rate ÷ plain Nest')} times the rate of a plain Nest service.`,
    `With 64 clients, two-phase commit [reaches](#commit-protocols) ${figure('Commit protocols', '2pc | 64', 'rate ÷ saga')} times the order rate of the saga, whose statements can be batched.`,
    `Three instances [serve](#steps) ${gainOf('instances')} times the requests of one instance, while the database has room.`,
    `Two replicas [let](#steps) an overloaded database serve ${gainOf('replicas')} times the reads.`,
    `Splitting an overloaded database over four servers of the same size [gives](#steps) ${gainOf('own-clusters')} times the orders.`,
    `When the database's primary is killed, [writes stop](#database-failover-with-patroni) for ${figure('Database failover with Patroni', "the shop's own", 'write gap, s')} s.`,
    `While the shop [grows](#evolve) from stage 4 to stage 10 under light load, ${figure('Evolve', '4 → 10', 'failed requests')} requests fail, and the longest pause is ${figure('Evolve', '4 → 10', 'longest pause, ms')} ms.`,
    `The [idle shop](#idle-shop) needs ${figure('Idle shop', 'all', 'MiB, idle')} MiB of memory.`,
  ];
}
