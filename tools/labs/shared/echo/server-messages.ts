import type { ModelName, Refusal } from '../../io/io-models.js';

/** The first message of a server, and of the thread that runs its model. */
export type ServerStart =
  | { readonly kind: 'ready'; readonly port: number }
  | { readonly kind: 'refused'; readonly refusal: Refusal };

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

/** Of the whole process, since its start. */
export interface Usage {
  readonly cpuMs: number;
  readonly contextSwitches: number;
  /** Now. */
  readonly memoryMb: number;
}
