import { once } from 'node:events';
import { get as getHttp, type IncomingMessage } from 'node:http';
import { get as getHttps } from 'node:https';
import { json } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { viewSchema } from '#contract/membership/listed-members.js';
import type { View } from '#contract/membership/view.js';

/** Maximum time that the control plane waits for a change before it responds. */
const waitMs = 5_000;
const marginMs = 2_000;
const retryMs = 250;

interface WatcherOptions {
  /** Address of the control plane itself: a wrong configuration of the front door must not block its own update. */
  readonly url: string;
  readonly adminToken: string;
  readonly onView: (view: View) => void;
}

/** Follows the control plane's view over HTTP, for a process that is not a member. It retries while the control plane is unavailable. */
export class ViewWatcher {
  private readonly ending = new AbortController();
  private known = '';
  private isConnected = false;

  constructor(private readonly options: WatcherOptions) {}

  /** Epoch and version of the latest view, or undefined if the latest request has failed. */
  get currentStamp(): string | undefined {
    return this.isConnected ? this.known : undefined;
  }

  async run(): Promise<void> {
    const { signal } = this.ending;
    while (!signal.aborted) {
      const view = await this.fetchView();
      this.isConnected = view !== undefined;
      if (view === undefined) await delay(retryMs, undefined, { signal }).catch(() => undefined);
      else {
        this.known = `${view.epoch}.${view.version}`;
        this.options.onView(view);
      }
    }
  }

  close(): void {
    this.ending.abort();
  }

  /** Without `fetch`, whose parser is WebAssembly: optimizing it takes tens of MiB, which the process keeps. */
  private async fetchView(): Promise<View | undefined> {
    const { url, adminToken } = this.options;
    const query = this.known === '' ? '' : `?known=${this.known}&waitMs=${waitMs}`;
    try {
      const target = new URL(`/control/members${query}`, url);
      const get = target.protocol === 'https:' ? getHttps : getHttp;
      const request = get(target, {
        headers: { authorization: `Bearer ${adminToken}` },
        signal: AbortSignal.any([this.ending.signal, AbortSignal.timeout(waitMs + marginMs)]),
      });
      // After the headers, the response reports the errors of its connection.
      request.on('error', () => undefined);
      const [response] = (await once(request, 'response')) as [IncomingMessage];
      if (response.statusCode !== 200) {
        response.destroy();
        return undefined;
      }
      return viewSchema.parse(await json(response));
    } catch {
      return undefined;
    }
  }
}
