/** A service is overloaded if at least half of its instances report it. */
export function isServiceOverloaded(
  copies: readonly { readonly overloaded?: boolean | undefined }[],
): boolean {
  const reporting = copies.filter(({ overloaded }) => overloaded).length;
  return reporting > 0 && 2 * reporting >= copies.length;
}
