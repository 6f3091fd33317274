import { Problem } from '#contract/errors/problem.js';
import { splitCanaries } from '#protocols/balancing/target.js';
import type { ServiceClients } from '#service-kit/calls/service-clients.js';
import { RemoteAuditSource } from '#transactions/audit/audit-grpc.js';
import { recordsDeadlineMs } from '#transactions/retention/working-records.js';
import type { Books } from '../domain/check-invariants.js';

/** The books of all services, as their stable instances report them. A repair trusts no canary. */
export function stableBooks(
  { added = [] }: Pick<Books, 'added'>,
  clients: ServiceClients,
  deadlineMs = recordsDeadlineMs,
): Books {
  const sourceOf = (service: string): RemoteAuditSource =>
    new RemoteAuditSource(service, clients, async (method, request) => {
      for (const { address } of splitCanaries(clients.callees.targets(service)).stable) {
        const result = await clients.ask({ address }, method, request, Date.now() + deadlineMs);
        if (result.outcome === 'success') return result.reply;
      }
      throw new Problem(
        'upstream-unavailable',
        `No stable instance of ${service} reports its ledger. It is down or busy`,
      );
    });
  return {
    account: sourceOf('account'),
    inventory: sourceOf('inventory'),
    order: sourceOf('order'),
    added: added.map((books) => ({ ...books, source: sourceOf(books.service) })),
  };
}
