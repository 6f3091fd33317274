export type ParcelSize = 'small' | 'large';

export interface Shipment {
  readonly orderId: string;
  readonly accountId: string;
  readonly size: ParcelSize;
  /** Null if the order names none. */
  readonly address: string | null;
  /** RESERVED only under TCC, until the order is decided. */
  readonly status: 'RESERVED' | 'BOOKED';
}

const maxPieces = { small: 3, large: 20 };

/** The smallest parcel that holds all items of an order; undefined if there is none. */
export function parcelFor(items: readonly { readonly quantity: number }[]): ParcelSize | undefined {
  const pieces = items.reduce((sum, { quantity }) => sum + quantity, 0);
  if (pieces > maxPieces.large) return undefined;
  return pieces > maxPieces.small ? 'large' : 'small';
}
