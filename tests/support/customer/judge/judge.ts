import type { History } from '../history.js';
import { judgeAmountReads } from './amount-reads.js';
import { listAmounts } from './list-amounts.js';
import { judgeError, judgePrices, judgeRefusal } from './refusals.js';
import { judgeStatuses } from './statuses.js';
import { judgeDeal, listDeals } from './told-deals.js';
import type { Violation } from './violation.js';

export interface Judgement {
  /** In the order in which they occurred. */
  readonly violations: readonly Violation[];
  /** How much was judged. A history without violations proves little if these counts are low. */
  readonly counts: {
    readonly requests: number;
    readonly confirmed: number;
    readonly rejected: number;
    /** Deals whose first attempt got no final status. */
    readonly retried: number;
    /** Deals that a loss or a repair concerns. Only their state afterwards is judged in full. */
    readonly excused: number;
    /** Successful reads of deals, balances, stock and shipments. */
    readonly reads: number;
  };
}

/** Judges every answer in a history. It is a pure function, so a saved history gets the same judgement again. */
export function judge(history: History): Judgement {
  const deals = listDeals(history);
  const amounts = listAmounts(history, deals);
  const amountReads = judgeAmountReads(history, amounts);
  const violations = [
    ...amountReads.violations,
    ...judgeStatuses(deals),
    ...deals.flatMap((deal) => [
      ...judgeDeal(deal),
      ...judgeRefusal(deal, amounts, history),
      ...judgePrices(deal, history),
    ]),
    ...history.exchanges.flatMap((exchange) => judgeError(exchange, amounts, history)),
  ];
  const endOf = ({ exchanges }: Violation): number =>
    Math.max(...exchanges.map(({ endedAtMs }) => endedAtMs));
  const dealReads = deals
    .flatMap(({ reports }) => reports)
    .filter(({ exchange }) => exchange.method === 'GET');
  return {
    violations: violations.sort((one, other) => endOf(one) - endOf(other)),
    counts: {
      requests: history.exchanges.length,
      confirmed: deals.filter(({ outcome }) => outcome?.status === 'CONFIRMED').length,
      rejected: deals.filter(({ outcome }) => outcome?.status === 'REJECTED').length,
      retried: deals.filter(({ outcome, attempts }) => outcome?.exchange !== attempts[0]).length,
      excused: deals.filter(({ doubtfulUntilMs }) => doubtfulUntilMs !== undefined).length,
      reads: amountReads.reads + dealReads.length,
    },
  };
}
