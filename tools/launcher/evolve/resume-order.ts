import { Failure } from '#client/failure.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import { internalOrdersPrefix } from '#contract/gate.js';
import type { PlannedStage } from '../plan/plan.js';
import type { ShopParts } from '../servers/shop-parts.js';

/** Asks an instance of the stage to resume a PENDING order, which has the same effect as a retry by the customer. */
export async function resumeOrder(shop: ShopParts, { plan }: PlannedStage, id: string): Promise<void> {
  const instance = plan.services.find(({ service }) => service === 'order' || service === 'monolith');
  const client = new FrontDoorClient(`http://127.0.0.1:${instance?.httpPort}`, { 'x-consistency': 'strong' });
  const answer = await client.call({
    method: 'POST',
    path: `${internalOrdersPrefix}/${id}/resume`,
    token: shop.adminToken,
  });
  if (answer.kind === 'answer' && answer.status >= 400 && answer.status < 500)
    throw new Failure(
      `The half-done order ${id} could not be resumed: ${instance?.name} responds ${answer.status}.`,
    );
}
