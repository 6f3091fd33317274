import type { UpstreamServer } from '#nginx/upstream.js';
import { fullWeight } from '#protocols/balancing/strategy.js';

/** Refuses connections at once. So nginx answers 502 for a service without instances, instead of 404. */
const nowhere: UpstreamServer = { address: '127.0.0.1:9', weight: fullWeight };

type Upstreams = ReadonlyMap<string, readonly UpstreamServer[]>;

/**
 * Replaces names with numeric addresses, since nginx does not start with an unknown name. Unknown names are
 * omitted.
 */
export async function withAddresses(
  upstreams: Upstreams,
  resolve: (address: string) => Promise<readonly string[]>,
): Promise<Upstreams> {
  const found = new Map<string, readonly UpstreamServer[]>();
  for (const [service, servers] of upstreams) {
    const resolved = await Promise.all(
      servers.map(async (server) =>
        (await resolve(server.address)).map((address) => ({ ...server, address })),
      ),
    );
    const there = resolved.flat();
    found.set(service, there.length > 0 ? there : [nowhere]);
  }
  return found;
}
