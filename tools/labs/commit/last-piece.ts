import { randomBytes } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';

import type { ControlClient } from '#client/control-client.js';
import type { PlacedOrder } from '#client/customer-session.js';
import { Failure } from '#client/failure.js';
import type { FrontDoorClient } from '#client/front-door-client.js';
import { productSchema } from '#contract/inventory/products.js';
import type { Verdict } from '../shared/lab.js';

/** `unexpected`: the protocols whose act did not show what the scenario claims. */
export type IsolationVerdict = Verdict<'isolation', { readonly unexpected: readonly string[] }>;

interface LastPieceAct {
  readonly protocol: string;
  readonly order: Pick<PlacedOrder, 'code'>;
  readonly rival: Pick<PlacedOrder, 'outcome' | 'code'> | undefined;
  readonly piecesLeft?: number;
}

const maxFaultWaitMs = 10_000;
const pollMs = 25;

/** Adds a product with one piece, so that the lab empties no shelf of the shop. Returns its SKU. */
export async function addLastPiece(control: ControlClient): Promise<string> {
  const sku = `UNIQUE-${randomBytes(4).toString('hex').toUpperCase()}`;
  await control.addProduct({
    sku,
    name: 'Unique piece from the commit lab',
    priceMinor: 1_000,
    available: 1,
  });
  return sku;
}

/** The stock of a product in the primary. */
export async function countPieces(shop: FrontDoorClient, sku: string): Promise<number> {
  const call = {
    method: 'GET',
    path: `/api/products/${sku}`,
    headers: { 'X-Consistency': 'strong' },
  } as const;
  return (await shop.request(call, productSchema, `The product ${sku} could not be read`)).available;
}

/** Waits until an order is bound to be rejected, which is when its fault acts, and holds the piece. */
export async function untilPieceIsHeld(
  { control, shop }: { readonly control: ControlClient; readonly shop: FrontDoorClient },
  { correlationId, protocol, sku }: Readonly<Record<'correlationId' | 'protocol' | 'sku', string>>,
): Promise<void> {
  const endsAtMs = performance.now() + maxFaultWaitMs;
  while (performance.now() < endsAtMs) {
    const { faults, ended } = await control.faults.list();
    const isDoomed = [...faults, ...ended].some(
      (fault) => fault.correlationId === correlationId && fault.acted > 0,
    );
    // TCC tries its branches in parallel, so the account can refuse before the piece is reserved.
    if (isDoomed && (protocol !== 'tcc' || (await countPieces(shop, sku)) === 0)) return;
    await delay(pollMs);
  }
  throw new Failure(
    'The first order never held the last piece. End other faults and loads, and run the lab again.',
  );
}

/** Only 2PC hides an order that will be rejected. The other protocols turn a buyer away from a piece that stays unsold. */
export function judgeIsolation(acts: readonly LastPieceAct[]): IsolationVerdict {
  const isExpected = ({ protocol, order, rival, piecesLeft }: LastPieceAct): boolean =>
    order.code === 'insufficient-funds' &&
    (protocol === '2pc'
      ? rival?.outcome === 'CONFIRMED' && piecesLeft === 0
      : rival?.code === 'out-of-stock' && piecesLeft === 1);
  const unexpected = acts.filter((act) => !isExpected(act)).map(({ protocol }) => protocol);
  return { kind: 'verdict', code: 'isolation', ok: unexpected.length === 0, unexpected };
}
