import { minCosts, type CommitBenchResult, type CommitFigures } from '../commit/commit-result.js';
import {
  describeMachineOf,
  describeRounds,
  gridOf,
  spreadOfRatios,
  sumOf,
  valuesOf,
  warnOfAnswers,
  type Columns,
  type Report,
  type Table,
} from './section.js';

type Row = CommitFigures & { readonly isUnbatched?: true };

function rowsOf({ cases, unbatchedCases = [] }: CommitBenchResult): Row[] {
  return [...cases, ...unbatchedCases.map((one): Row => ({ ...one, isUnbatched: true }))];
}

const nameOf = (one: Row): string =>
  `${one.case}${one.skew === 'hot' ? ', one product' : ''}${one.isUnbatched ? ', no batching' : ''}`;

const caseColumns: Columns<Row> = {
  case: nameOf,
  clients: ({ clients }) => clients,
};

/**
 * The costs of one order, with the protocol's minimum in parentheses. The measured WAL flushes can be below that
 * minimum, because one flush can commit several concurrent orders.
 */
const costColumns: Columns<CommitFigures> = {
  messages: (one) => `${one.perOrder.messages.toFixed(1)} (${minCosts[one.case].messages})`,
  'log writes': (one) => one.perOrder.logWrites.toFixed(2),
  'WAL flushes': (one) => `${one.perOrder.walFlushes.toFixed(2)} (${minCosts[one.case].flushes})`,
};

export function commitReport(result: CommitBenchResult): Report {
  const cases = rowsOf(result);
  const bestLimit = ({ case: name, skew }: CommitFigures): number =>
    Math.max(
      ...cases.filter((one) => one.case === name && one.skew === skew).map((one) => one.limitPerSecond),
    );
  return [
    describeMachineOf(result),
    'The last three columns count for each order, with the minimum for a single order in brackets.',
    gridOf(cases, {
      ...caseColumns,
      'orders/s': (one) => one.ordersPerSecond.toFixed(0),
      'p50 ms': (one) => one.p50Ms.toFixed(1),
      'p99 ms': (one) => one.p99Ms.toFixed(1),
      'limit/s': (one) => one.limitPerSecond.toFixed(0),
      'of the limit': (one) => one.ratio.toFixed(2),
      'of the best limit': (one) => (one.ordersPerSecond / bestLimit(one)).toFixed(2),
      ...costColumns,
    }),
    ...cases.map((one) => warnOfAnswers(`${nameOf(one)}, ${one.clients} clients`, 201, one.otherAnswers)),
  ];
}

function warnOfRejections(row: Row): string {
  const all = sumOf(row.rounds.flatMap(({ statuses }) => Object.values(statuses)));
  const rejected = sumOf(row.rounds.map(({ statuses }) => statuses[409] ?? 0));
  if (rejected < 0.1 * all) return '';
  return ` In the row "${nameOf(row)}", ${Math.round((100 * rejected) / all)} % of the orders were rejected.`;
}

/** Has only the rows with the most clients, where the protocols differ most. */
export function commitTable(result: CommitBenchResult): Table {
  const { cases } = result;
  const maxClients = Math.max(...cases.map(({ clients }) => clients));
  const rows = rowsOf(result).filter(({ clients }) => clients === maxClients);
  const dividedBySaga = (figures: CommitFigures, figure: 'ordersPerSecond' | 'p50Ms'): string => {
    const saga = cases.find(
      (one) => one.case === 'saga' && one.skew === 'spread' && one.clients === figures.clients,
    );
    if (saga === figures) return '1';
    return saga ? spreadOfRatios(valuesOf(figures.rounds, figure), valuesOf(saga.rounds, figure)) : '';
  };
  return {
    method:
      'Orders for random products, and all for one product. Rate and latency are relative to the batched saga with random ' +
      'products and as many clients. Rows whose ranges overlap do not differ. The last three columns count for each order, with the minimum of the published ' +
      'protocol for a single order in brackets. The minimum of flushes includes one flush for the insert of the order. ' +
      'Concurrent orders share writes and flushes. ' +
      describeRounds(cases[0]?.rounds.length ?? 0, result) +
      rows.map(warnOfRejections).join(''),
    ...gridOf(rows, {
      ...caseColumns,
      'rate ÷ saga': (one) => dividedBySaga(one, 'ordersPerSecond'),
      'p50 ÷ saga': (one) => dividedBySaga(one, 'p50Ms'),
      ...costColumns,
    }),
  };
}
