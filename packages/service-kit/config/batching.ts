/**
 * The setting `orders.batching` for this process, which `ServiceModule` stores here before the first request. All code
 * that batches the work of several orders reads this flag, so it also applies to services that a user has added.
 *
 * Processes with batching on and off can work together, because messages and log records represent a single order as a
 * batch of size 1.
 */
export const batching = { isEnabled: true };
