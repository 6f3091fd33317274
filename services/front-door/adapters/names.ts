import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';

/** The name of a dead container can take seconds to fail, and nginx must learn of its death sooner. */
const maxWaitMs = 100;

type LookUp = (host: string) => Promise<readonly { readonly address: string }[]>;

/**
 * Resolves host names at intervals, since nginx does so only when it reads its configuration. A restarted
 * container may have a new address. A name that no longer resolves keeps its last address.
 */
export class Names {
  private readonly known = new Map<string, readonly string[]>();
  private readonly inFlight = new Map<string, Promise<void>>();

  constructor(private readonly lookUp: LookUp = (host) => lookup(host, { family: 4, all: true })) {}

  /** @returns HOST:PORT with each numeric host; none if the name never resolved */
  async resolve(address: string): Promise<readonly string[]> {
    const [host = '', port = ''] = address.split(':');
    if (isIP(host) !== 0) return [address];
    const refreshed = this.inFlight.get(host) ?? this.refresh(host).finally(() => this.inFlight.delete(host));
    this.inFlight.set(host, refreshed);
    await (this.known.has(host) ? Promise.race([refreshed, delay(maxWaitMs)]) : refreshed);
    return (this.known.get(host) ?? []).map((found) => `${found}:${port}`);
  }

  private async refresh(host: string): Promise<void> {
    try {
      const found = await this.lookUp(host);
      this.known.set(host, found.map((one) => one.address).sort());
    } catch {
      // An instance that has not started has no address yet. nginx itself detects one that is down.
      if (!this.known.has(host)) this.known.set(host, []);
    }
  }
}
