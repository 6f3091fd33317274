import type { LiveEvent } from '#contract/console/live.js';

export type Listener = (event: LiveEvent) => void;

/** Sends events to all connected pages. A new page first gets the latest event of each kind. */
export class LiveHub {
  private readonly listeners = new Set<Listener>();
  private readonly latest = new Map<LiveEvent['kind'], () => LiveEvent>();

  get viewers(): number {
    return this.listeners.size;
  }

  /** @param snapshot the event for pages that connect later, if it differs from the one that is published */
  publish(event: LiveEvent, snapshot = (): LiveEvent => event): void {
    this.latest.set(event.kind, snapshot);
    for (const listener of this.listeners) listener(event);
  }

  /** A page that connects later gets no event of this kind before the next one. */
  forget(kind: LiveEvent['kind']): void {
    this.latest.delete(kind);
  }

  /** @returns the function that ends the subscription */
  subscribe(listener: Listener): () => void {
    for (const snapshot of this.latest.values()) listener(snapshot());
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }
}
