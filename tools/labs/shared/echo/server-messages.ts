/** The reason why a model has no figures at all. */
export type Refusal =
  /** The models use structures and numbers of Linux. */
  | { readonly code: 'platform'; readonly platform: string }
  /** `koffi`, which calls the system, is not installed, or has no binary for this machine. */
  | { readonly code: 'no-native-calls' }
  /** The system has another call for the same purpose. */
  | { readonly code: 'other-system'; readonly call: string; readonly counterpart: string }
  | { readonly code: 'system-call'; readonly call: string; readonly errno: string }
  | { readonly code: 'crash'; readonly reason: string };

/** The first message of a server, and of the thread that runs its model. */
export type ServerStart =
  | { readonly kind: 'ready'; readonly port: number }
  | { readonly kind: 'refused'; readonly refusal: Refusal };

/** Of the whole process, since its start. */
export interface Usage {
  readonly cpuMs: number;
  readonly contextSwitches: number;
  /** Now. */
  readonly memoryMb: number;
}
