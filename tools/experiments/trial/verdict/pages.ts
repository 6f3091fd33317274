/** A page of a list, with the keys of its items: their skus or ids. */
export interface Page {
  readonly keys: readonly string[];
  readonly page: number;
  readonly pageSize: number;
  readonly total: number;
}

/**
 * Says why a page cannot be right. Undefined if it can.
 *
 * @param known the keys that the list must have, in its order. It may have further keys, which `total` then counts.
 */
export function findPageError(
  { keys, page, pageSize, total }: Page,
  known: readonly string[],
): string | undefined {
  const further = total - known.length;
  if (further < 0) return `total is ${total}, but the list has at least ${known.length} items`;
  const offset = (page - 1) * pageSize;
  const length = Math.max(0, Math.min(pageSize, total - offset));
  if (keys.length !== length) return `page ${page} has ${keys.length} instead of ${length} of ${total} items`;
  const places = keys.map((key) => known.indexOf(key)).filter((place) => place >= 0);
  if (keys.length - places.length > further) return `page ${page} has items that do not belong to the list`;
  // Each further key can move the known keys by one place.
  const [first = offset] = places;
  const isInPlace = first <= offset && first >= offset - further;
  return isInPlace && places.every((place, index) => place === first + index)
    ? undefined
    : `page ${page} has the wrong items, or has them in the wrong order`;
}
