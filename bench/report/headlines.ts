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
  const ordersOf = (shop: string, clients: number): string =>
    figure('Orders', `${shop} | ${clients}`, 'orders/s');
  return [
    `Without batching on either side, the services of stage 10 [sell](#steps) ${gainOf('large-machine')} times the orders of the single process of stage 1.`,
    `With one client, stage 10 [confirms](#orders) ${ordersOf('saga (stage 10)', 1)} orders a second, and the single process ${ordersOf('local (stage 1)', 1)}.`,
    `With 64 clients, stage 10 [confirms](#orders) ${ordersOf('saga (stage 10)', 64)} orders a second in batches, and the single process, which has no batches, confirms ${ordersOf('local (stage 1)', 64)}.`,
    `With 64 clients, two-phase commit [reaches](#commit-protocols) ${figure('Commit protocols', '2pc | 64', 'rate ÷ saga')} times the order rate of the saga, whose statements can be batched.`,
    `Three instances [serve](#steps) ${gainOf('instances')} times the requests of one instance, while the database has room.`,
    `Two replicas [let](#steps) an overloaded database serve ${gainOf('replicas')} times the reads.`,
    `Splitting an overloaded database over four servers of the same size [gives](#steps) ${gainOf('own-clusters')} times the orders.`,
    `When the database's primary is killed, [writes stop](#database-failover-with-patroni) for ${figure('Database failover with Patroni', "the shop's own", 'write gap, s')} s.`,
    `While the shop [grows](#evolve) from stage 4 to stage 10 under light load, ${figure('Evolve', '4 → 10', 'failed requests')} requests fail, and the longest pause is ${figure('Evolve', '4 → 10', 'longest pause, ms')} ms.`,
    `The [idle shop](#idle-shop) needs ${figure('Idle shop', 'all', 'MiB, idle')} MiB of memory.`,
  ];
}
