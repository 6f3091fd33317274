/**
 * Judges the reads of orders and transfers with the checker of the consistency lab. That checker knows keys whose
 * versions grow. Here, the key is the path of a deal, and its versions are "absent", PENDING, and the final status.
 */
import { HistoryChecker } from '#protocols/consistency/history-checker.js';
import { sessionOf, type Exchange } from '../history.js';
import { isReplicaAhead, ruledOutFor } from './guarantees.js';
import type { Report, ToldDeal } from './told-deals.js';
import type { Violation } from './violation.js';

const versions = { ABSENT: 0, PENDING: 1, CONFIRMED: 2, REJECTED: 2 };

export function judgeStatuses(deals: readonly ToldDeal[]): Violation[] {
  const checker = new HistoryChecker();
  const sessionEnds = new Map<string, number>();
  const violations: Violation[] = [];
  const all = deals
    .flatMap((deal) => deal.reports.map((report) => ({ deal, report })))
    .sort((one, other) => one.report.exchange.endedAtMs - other.report.exchange.endedAtMs);
  for (const [index, { deal, report }] of all.entries()) {
    const { exchange, path: key, status } = report;
    if (key === undefined) continue;
    const { startedAtMs: startedAt, endedAtMs: endedAt, method, gotToken } = exchange;
    // The checker requires that the reads of a session do not overlap. An overlapping read gets a session of its own.
    const overlaps = method === 'GET' && startedAt < (sessionEnds.get(sessionOf(exchange)) ?? 0);
    const session = gotToken && !overlaps ? sessionOf(exchange) : `request ${index}`;
    sessionEnds.set(session, endedAt);
    const version = versions[status];
    // The shop ends a deal by itself, so every version may exist as soon as the deal has a path.
    checker.begin({ session: `shop ${index}`, versions: [{ key, version: versions.CONFIRMED }], startedAt });
    if (method === 'POST') {
      checker.acknowledge({ session, versions: [{ key, version }] }, endedAt);
      continue;
    }
    const anomalies = checker
      .read({ session, key, version, startedAt, endedAt, server: exchange.readFrom ?? '' })
      .filter((anomaly) => ruledOutFor(exchange).includes(anomaly))
      // A session that has made or seen a lost write must get `session-lost`. Other readers are not told about a loss.
      .filter(
        (anomaly) => deal.doubtfulUntilMs === undefined || (anomaly !== 'stale' && anomaly !== 'inverted'),
      );
    if (anomalies.length === 0) continue;
    const newer = newerReports(deal, report);
    if (newer.every((earlier) => isReplicaAhead(earlier, exchange))) continue;
    const text = `A read shows the deal as ${status} after a later status was reported (${anomalies.join(', ')}).`;
    violations.push({ rule: 'wrong-status', text, exchanges: [newer[0], newer.at(-1)!, exchange] });
  }
  return violations;
}

/** Returns the responses that had reported a later status of the deal before this read began. */
function newerReports({ reports }: ToldDeal, read: Report): Exchange[] {
  return reports
    .filter(({ path, status }) => path === read.path && versions[status] > versions[read.status])
    .map(({ exchange }) => exchange)
    .filter(({ endedAtMs }) => endedAtMs <= read.exchange.startedAtMs);
}
