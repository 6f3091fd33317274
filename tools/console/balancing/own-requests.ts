import { subscribe, unsubscribe } from 'node:diagnostics_channel';

/** A request that no instance has reported within this time has never reached an instance. */
const maxUnreportedMs = 6_000;
/** Node announces each request of `fetch` and of `node:http` on these channels. */
const channels = ['undici:request:create', 'http.client.request.start'];

/**
 * Counts the requests that the console sends to the shop's API for its real and simulated visitors. The instances
 * report them like any other request, but they are not the load of a user's tool.
 */
export class OwnRequests {
  private unreportedAtMs: number[] = [];

  /** @param nowMs monotonic */
  constructor(private readonly nowMs: () => number = () => performance.now()) {}

  /** @returns the function that ends the counting */
  listen(): () => void {
    const count = (message: unknown): void => {
      if (!(message as { request: { path: string } }).request.path.startsWith('/api/')) return;
      this.forgetLost();
      this.unreportedAtMs.push(this.nowMs());
    };
    for (const channel of channels) subscribe(channel, count);
    return () => channels.forEach((channel) => unsubscribe(channel, count));
  }

  /** True if the console has sent all of these newly reported requests. Each own request explains one report. */
  explain(reported: number): boolean {
    this.forgetLost();
    return this.unreportedAtMs.splice(0, reported).length === reported;
  }

  private forgetLost(): void {
    this.unreportedAtMs = this.unreportedAtMs.filter((atMs) => this.nowMs() - atMs < maxUnreportedMs);
  }
}
