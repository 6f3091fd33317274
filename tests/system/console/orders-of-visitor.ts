import type { Page } from 'playwright-core';
import { FrontDoorClient } from '#client/front-door-client.js';
import { sessionSchema } from '#contract/console/session.js';
import { orderPageSchema } from '#contract/order/schemas.js';
import { Customers } from '#console/shop/customers.js';
import { Sessions } from '#console/sessions/sessions.js';
import type { ObservedShop } from './running-console.js';

/** Of one page of the API; a visitor of a test has fewer. */
const maxOrders = 50;

/** Numbers of the orders by status, as the shop knows them. */
export async function ordersOfVisitor(
  page: Page,
  { url, adminToken }: ObservedShop,
): Promise<{ CONFIRMED: number; REJECTED: number }> {
  const stored = sessionSchema.parse(await page.evaluate(`JSON.parse(localStorage['tristate-session'])`));
  const sessions = new Sessions(adminToken);
  const session = sessions.read(stored.token);
  if (session === undefined) throw new Error('the page has no valid session');
  const customer = await new Customers(new FrontDoorClient(url), sessions).of(session);
  const answer = await customer.call({ method: 'GET', path: `/api/orders?pageSize=${maxOrders}` });
  const { items } = orderPageSchema.parse(answer.kind === 'unknown' ? undefined : answer.body);
  const number = (status: string): number => items.filter((order) => order.status === status).length;
  return { CONFIRMED: number('CONFIRMED'), REJECTED: number('REJECTED') };
}
