export const firstBackoffMs = 200;
const maxBackoffMs = 5_000;

/** The first restart is immediate. The delay before the next ones begins with 0.2 s and doubles up to 5 s. */
export function restartDelayMs(quickDeaths: number): number {
  return quickDeaths <= 1 ? 0 : Math.min(firstBackoffMs * 2 ** (quickDeaths - 2), maxBackoffMs);
}
