import { Intent } from '#generated/tristate/transaction/v1/transaction.js';
import { crossChecksOf, type Books } from './check-invariants.js';
import { findViolations } from './find-violations.js';

/**
 * Undefined if the books agree about a transaction, or it is PENDING. Otherwise the record of its initiator, which a
 * repair needs. It is empty if a failover has lost that record.
 */
export async function findMismatch(books: Books, gid: string): Promise<Intent | undefined> {
  const found = await Promise.all(
    (await crossChecksOf(books)).map(({ comparison }) =>
      findViolations(comparison, [{ first: gid, last: gid }]),
    ),
  );
  const differs = found.some(({ count }) => count > 0);
  const initiators = [
    { source: books.account },
    ...(differs ? [{ source: books.order }, ...(books.added ?? [])] : []),
  ];
  for (const initiator of initiators) {
    const { intent, isMismatched = false } = (await initiator.source.readIntent?.(gid)) ?? {};
    if (intent === undefined && !isMismatched) continue;
    if (!(differs || isMismatched) || intent?.status === 'PENDING') return undefined;
    // The branches of orders and transfers name no initiator.
    const name = 'service' in initiator ? initiator.service : undefined;
    return Intent.create({
      ...intent,
      branches: intent?.branches.map((branch) => ({ ...branch, initiator: name })) ?? [],
    });
  }
  return differs ? Intent.create() : undefined;
}
