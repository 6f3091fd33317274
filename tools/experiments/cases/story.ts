import { z } from 'zod';
import type { NewOrder } from '#client/customer-session.js';
import type { StoryLine } from '#contract/console/customer-case.js';
import type { StepMark } from '#contract/console/experiment.js';
import { formatMoment } from '#rendering/case-text.js';
import { formatMoney } from '#rendering/money.js';
import type { Text, Words } from '../phrases.js';
import { describeItems } from '../trial/request-content.js';
import type { Scene } from '../trial/scene.js';
import { labelOf } from './case-cause.js';
import type { Promotion } from './case-facts.js';
import { tell } from './case-phrases.js';
import type { Attempt, Purchase } from './purchase.js';

const maxPromotions = 3;

const pricedSchema = z.object({ priceMinor: z.number() });

export const inOrderOfTime = (lines: readonly StoryLine[]): StoryLine[] =>
  lines.map((line) => ({ ...line, atMs: Math.round(line.atMs) })).sort((one, other) => one.atMs - other.atMs);

export function tellStep(mark: StepMark): StoryLine {
  const { verb, label, fromMs, toMs } = mark;
  const until = toMs > fromMs ? (verb === 'release' ? tell.rolledOutAt : tell.until)(formatMoment(toMs)) : '';
  return {
    atMs: fromMs,
    actor: 'fault',
    text: tell.step(verb === 'command' ? tell.command(label) : labelOf(mark), until),
  };
}

export function tellPromotions(promotions: readonly Promotion[], untilMs: number): StoryLine[] {
  return promotions
    .filter(({ atMs }) => atMs <= untilMs)
    .slice(-maxPromotions)
    .map(({ atMs, primary, synchronous }) => ({
      atMs,
      actor: 'shop',
      text: tell.promoted(primary, synchronous),
    }));
}

export async function tellPurchase(
  scene: Scene,
  { line, asked, attempts }: Purchase,
  tellOrder: (items: Text) => Words,
): Promise<StoryLine[]> {
  const first = asked === undefined ? tell.request(line) : tellOrder(await describePriced(scene, asked));
  return attempts.map((attempt) => tellAttempt({ ...attempt, text: attempt.text ?? first }));
}

export function tellAttempt({ sentAtMs, text, key, answer }: Attempt & { readonly text: Words }): StoryLine {
  return { atMs: sentAtMs, actor: 'customer', text, idempotencyKey: key, answer };
}

/** A lost order has no total, so the price comes from the catalogue. The load orders one piece of one product. */
async function describePriced({ shop }: Scene, { items }: NewOrder): Promise<Text> {
  const answer = await shop.host.shop.call({ method: 'GET', path: `/api/products/${items[0]?.sku}` });
  const priceMinor = pricedSchema.safeParse(answer.body).data?.priceMinor;
  return priceMinor === undefined
    ? describeItems(items)
    : tell.priced(describeItems(items), formatMoney(priceMinor));
}
