/** Services that serve customers or their orders. The others only watch the shop, so `slow` and `fail` would hit nothing. */
export function servesRequests(service: string): boolean {
  return service !== 'control-plane' && service !== 'database-failover';
}
