/**
 * The value `orders.batching` for this process, which `runProcess` sets before the first request. All code that combines
 * the work of several orders reads this switch, so it also applies to added services.
 *
 * Processes with different values work together, because a single order is a batch of size 1 on the wire and in the log.
 */
export const batching = { isEnabled: true };
