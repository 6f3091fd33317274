/**
 * SQL condition: the time in `column` is more than `age` ago, or as far in the future. A time in the future comes from
 * another clock, or from before this one was set back. Work that waits for such a row would otherwise wait for as long
 * as the clocks differ.
 *
 * @param age SQL for an interval
 */
export function olderThan(column: string, age: string): string {
  return `(${column} < now() - (${age})::interval OR ${column} > clock_timestamp() + (${age})::interval)`;
}
