/** The courier of exercises 7 and 8 refuses lamps, which are fragile. That is its job, and not a bug. */
import { orderAction, refuse } from 'tristate-shop/participant';
import { runParticipant } from '../run-participant.js';

const isFragile = ({ sku }: { readonly sku: string }): boolean => sku.startsWith('LAM-');

await runParticipant({
  action: orderAction('courier', 'acceptParcel'),
  schema: 'courier',
  apply: (_sql, { items }) => Promise.resolve(items.some(isFragile) ? refuse('too-fragile') : undefined),
  compensate: () => Promise.resolve(),
});
