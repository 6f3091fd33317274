import type { JavaValue } from './java-values.js';

/** Events of a server. `client` is the id of a process that holds references, `caller` the address of a connection. */
export type RmiEvent =
  | { readonly code: 'lookup'; readonly caller: string; readonly name: string; readonly isBound: boolean }
  | {
      readonly code: 'call';
      readonly caller: string;
      readonly object: string;
      readonly method: string;
      readonly arguments: readonly JavaValue[];
      readonly durationMs: number;
      /** The message of the exception that the method has thrown. */
      readonly error?: string;
    }
  | {
      readonly code: 'leased';
      readonly client: string;
      readonly objects: readonly string[];
      readonly leaseMs: number;
    }
  | { readonly code: 'renewed'; readonly client: string; readonly leaseMs: number }
  | { readonly code: 'released' | 'expired'; readonly client: string; readonly objects: readonly string[] }
  /** Bytes that are no call: the server has closed the connection. */
  | { readonly code: 'rejected'; readonly caller: string; readonly reason: string };
