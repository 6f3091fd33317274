import type { Deal } from './deal.js';
import type { Plan } from './plan.js';

/** Every value of X-Consistency. The weak levels come first, because a strong read advances the session. */
const levels = [
  'read-your-writes',
  'causal',
  'read-your-writes;strategy=window',
  'monotonic',
  'eventual',
  'read-your-writes;strategy=primary',
  'strong',
];

/**
 * Reads all that a deal changes at every consistency level: the payer's account, the products, the shipment, and the
 * deal itself. Nothing is retried, and nothing is judged here. The reads only add to the history.
 */
export async function readEffects(
  deal: Deal,
  plan: Pick<Plan, 'readsEffects' | 'readsShipments'>,
): Promise<void> {
  if (!plan.readsEffects) return;
  const { payer, body, path, id, key, answers } = deal;
  const isOrder = 'items' in body;
  const paths = [
    `/api/accounts/${payer.id}`,
    ...(isOrder ? body.items.map(({ sku }) => `/api/products/${sku}`) : []),
    ...(isOrder && plan.readsShipments && id !== undefined ? [`/api/shipments/${id}`] : []),
    ...(path === undefined ? [] : [path]),
  ];
  // A wrong answer often lasts only for a moment, so each level must sometimes be the first.
  const first = (key.charCodeAt(0) + key.charCodeAt(1) + answers.length) % levels.length;
  for (const level of [...levels.slice(first), ...levels.slice(0, first)]) {
    for (const read of paths) {
      const { status } = await payer.connection.send({ path: read, headers: { 'x-consistency': level } });
      // Each further read of a silent shop would wait for its timeout too.
      if (status === 0 || status === 504) return;
    }
  }
}
