import type { Timeout } from '../customer.js';

/** The customer's knowledge after a timeout, and after asking again. */
export const knowledge = {
  timeout: 'timeout: success or failure? The customer cannot tell',
  success: 'now the customer knows: success',
  failure: 'now the customer knows: failure',
} as const;

const findings = {
  success: 'Asking again found it confirmed.',
  failure: 'Asking again found it rejected.',
  timeout: 'Asking again has not helped yet.',
} as const;

/** Returns a sentence about the customer and a sentence about the shop. */
export function describeTimeout(
  { waitedMs, found, shop }: Timeout,
  duration: (ms: number) => string,
  noun = 'order',
): [customer: string, shop: string] {
  const knew = `The customer waited ${duration(waitedMs)}, and could not tell whether the ${noun} had succeeded.`;
  if (shop === undefined) return [knew, `The shop has not finished the ${noun} yet.`];
  const [verb, after] = [shop.outcome === 'success' ? 'completed' : 'rejected', duration(shop.afterMs)];
  const did =
    shop.afterMs < waitedMs
      ? `had already ${verb} it after ${after}`
      : `went on, and ${verb} it after ${after}`;
  return [
    knew,
    `The shop ${did}. ${found === undefined ? 'The customer has not asked again.' : findings[found]}`,
  ];
}
