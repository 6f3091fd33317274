import { createHash } from 'node:crypto';
import { builtInDeclarations, type Declarations } from '#contract/declarations.js';
import { findCallers, rulesOf, type Rule } from '#contract/permissions.js';
import type { ServiceName } from '#contract/service-names.js';

/** Hash of a caller's key. A service can verify the key with it, and cannot impersonate the caller. */
export function hashOfKey(key: string): string {
  return createHash('sha256').update(key).digest('hex');
}

/** The services that may call this process, identified by the hashes of their keys. */
export class Callers {
  private readonly byHash: ReadonlyMap<string, ServiceName>;
  private readonly rules: readonly Rule[];

  constructor(
    hashes: Readonly<Record<ServiceName, string>>,
    declarations: Declarations = builtInDeclarations,
  ) {
    this.rules = rulesOf(declarations);
    this.byHash = new Map(Object.entries(hashes).map(([service, hash]) => [hash, service] as const));
  }

  /** The owner of the key. The lookup by hash takes the same time for every key. */
  identify(key: string): ServiceName | undefined {
    return this.byHash.get(hashOfKey(key));
  }

  mayCall(caller: ServiceName, path: string): boolean {
    return findCallers(this.rules, path).includes(caller);
  }
}
