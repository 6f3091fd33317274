import dns from 'node:dns';

type Callback = (...result: unknown[]) => void;

/**
 * Lets all connections of this process to one host share the DNS look-up that is in flight. Nothing is cached.
 *
 * A look-up occupies a thread until the resolver answers, even after its connection has timed out, and by default
 * only two run at once. The name of a dead container can take seconds to fail. Without sharing, the attempts to
 * reach it queue up, and the names of the living servers wait behind them.
 *
 * Node's functions are replaced because pg, ioredis and grpc-js have no common option for a resolver.
 * Sockets use `lookup`, and grpc-js uses `promises.lookup`.
 */
export function shareLookUps(): void {
  const waiting = new Map<string, Callback[]>();
  dns.lookup = new Proxy(dns.lookup, {
    apply(lookup, self, args: unknown[]): void {
      const question = args.slice(0, -1);
      const key = JSON.stringify(question);
      const callbacks = waiting.get(key) ?? [];
      if (callbacks.push(args.at(-1) as Callback) > 1) return;
      const answer: Callback = (...result) => {
        waiting.delete(key);
        for (const callback of callbacks) callback(...result);
      };
      // Invalid arguments throw here, and must leave no entry. The answer never comes synchronously.
      Reflect.apply(lookup, self, [...question, answer]);
      waiting.set(key, callbacks);
    },
  });

  const inFlight = new Map<string, Promise<unknown>>();
  dns.promises.lookup = new Proxy(dns.promises.lookup, {
    apply(lookup, self, question: unknown[]): Promise<unknown> {
      const key = JSON.stringify(question);
      const ask = (): Promise<unknown> => Reflect.apply(lookup, self, question) as Promise<unknown>;
      return inFlight.getOrInsertComputed(key, () => ask().finally(() => inFlight.delete(key)));
    },
  });
}
