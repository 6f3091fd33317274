import { EventEmitter, once } from 'node:events';
import type { RmiEvent } from './jrmp/rmi-events.js';

/** Detects when the server releases the reference of a client. */
export class Releases {
  private readonly emitter = new EventEmitter();

  constructor(private readonly object: string) {}

  readonly note = (event: RmiEvent): void => {
    const isRelease = event.code === 'released' || event.code === 'expired';
    if (isRelease && event.objects.includes(this.object)) this.emitter.emit(event.client);
  };

  /** @returns the time until the release, or nothing if it took longer than the limit */
  async measure(client: string, end: () => unknown, maxMs: number): Promise<number | undefined> {
    const startedAtMs = performance.now();
    const released = once(this.emitter, client, { signal: AbortSignal.timeout(maxMs) });
    const [result] = await Promise.allSettled([released, end()]);
    return result.status === 'fulfilled' ? performance.now() - startedAtMs : undefined;
  }
}
