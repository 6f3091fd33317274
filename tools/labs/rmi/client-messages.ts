/** Sent to a client of the lab. */
export type ClientOrder = 'release';

/** Sent by a client of the lab. */
export type ClientReport =
  | { readonly kind: 'connected'; readonly client: string; readonly callUs: number }
  | { readonly kind: 'released' };
