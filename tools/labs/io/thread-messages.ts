import type { ModelName } from './io-models.js';

/** Models whose loop occupies a thread. The others leave the first thread free. */
export type ThreadModel = Exclude<ModelName, 'node' | 'thread-pool' | 'kqueue'>;

/** Work of one thread of a server. */
export type ThreadPlan =
  | { readonly kind: 'model'; readonly model: ThreadModel; readonly port: number }
  | { readonly kind: 'connection'; readonly fd: number };

/** Accepted by the model with a thread for each connection. */
export interface Accepted {
  readonly kind: 'accepted';
  readonly fd: number;
}
