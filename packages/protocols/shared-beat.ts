/** A timer may expire this much before its time on the wall clock. */
const earlyMs = 2;

/**
 * Time until the wall clock shows the next multiple of an interval. Regular tasks that wait for it run together, also
 * in different processes. A process that wakes up for one small task spends most of its time on filling the CPU's caches.
 */
export function untilSharedBeatMs(wallClockMs: number, intervalMs: number): number {
  const leftMs = intervalMs - (wallClockMs % intervalMs);
  return leftMs > earlyMs ? leftMs : leftMs + intervalMs;
}
