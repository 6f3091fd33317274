/**
 * Client and kind of each request. A seed always gives the same sequence, independent of the number of
 * processes.
 */
export interface RequestMix {
  readonly weights: readonly number[];
  readonly clients: number;
  /** Share of the requests from the first client; by default, all clients have equal shares. */
  readonly hotClientShare?: number;
}

export interface PickedRequest {
  readonly kind: number;
  readonly client: number;
  /** Random number from 0 to below 1 for further choices, for example of the product. */
  readonly choice: number;
}

/** Properties of the request with a given number. */
export function newPicker(mix: RequestMix, seed: number): (number: number) => PickedRequest {
  const total = mix.weights.reduce((sum, weight) => sum + weight, 0);
  let sum = 0;
  const limits = mix.weights.map((weight) => (sum += weight) / total);
  const lastKind = limits.length - 1;
  return (number) => {
    const share = uniform(seed, number, 1);
    let kind = 0;
    while (kind < lastKind && share >= (limits[kind] ?? 1)) kind += 1;
    return {
      kind,
      client: clientAt(mix, uniform(seed, number, 2)),
      choice: uniform(seed, number, 3),
    };
  };
}

/** Client at a position from 0 to below 1, where each client occupies its share. */
export function clientAt({ clients, hotClientShare }: Omit<RequestMix, 'weights'>, share: number): number {
  if (clients < 2) return 0;
  if (hotClientShare === undefined) return Math.floor(share * clients);
  if (share < hotClientShare) return 0;
  return 1 + Math.floor(((share - hotClientShare) / (1 - hotClientShare)) * (clients - 1));
}

/** Distributes `count` items over the clients by their shares, with at least one for each. */
export function shareOut({ clients, hotClientShare }: Omit<RequestMix, 'weights'>, count: number): number[] {
  const hot = clients < 2 ? 1 : (hotClientShare ?? 1 / clients);
  return Array.from({ length: clients }, (_, client) =>
    Math.max(1, Math.floor(count * (client === 0 ? hot : (1 - hot) / (clients - 1)))),
  );
}

/**
 * Random number from 0 to below 1, by the finalizer of MurmurHash3 (Appleby): every input bit affects every
 * output bit.
 */
export function uniform(seed: number, number: number, purpose: number): number {
  let hash = Math.imul(number, 0x9e3779b1) ^ Math.imul(seed, 0x85ebca6b) ^ Math.imul(purpose, 0xc2b2ae35);
  for (let round = 0; round < 2; round++) {
    hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
    hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
    hash ^= hash >>> 16;
  }
  return (hash >>> 0) / 2 ** 32;
}
