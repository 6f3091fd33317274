import { roles as singleRoles, type Target } from '#hosts/disturbance.js';
import type { LabHost } from '#hosts/lab-host.js';

export const roles = [...singleRoles, 'replicas', 'order-taker', 'order-takers'] as const;
type Role = (typeof roles)[number];

const isRole = (word: string): word is Role => roles.some((role) => role === word);

/** The processes that a name, a service or a role can mean. Which of them has a role shows only when its step is due. */
export function candidatesOf(word: string, targets: readonly Target[]): Target[] {
  const of = (...services: string[]): Target[] => targets.filter(({ service }) => services.includes(service));
  const several = (found: Target[]): Target[] => (found.length > 1 ? found : []);
  if (!isRole(word)) return targets.filter(({ name, service }) => name === word || service === word);
  switch (word) {
    case 'primary':
      return targets.filter(({ kind }) => kind === 'postgres');
    case 'replica':
    case 'replicas':
      return several(candidatesOf('primary', targets));
    case 'order-taker':
      return of('order', 'monolith').slice(0, 1);
    case 'order-takers':
      return of('order', 'monolith');
    case 'active-coordinator':
      return of('coordinator');
    case 'standby-coordinator':
      return several(of('coordinator'));
    case 'store-leader':
      return targets.filter(({ kind }) => kind === 'store');
  }
}

/** Every word that means a process of this shop. */
export function targetWords(targets: readonly Target[]): string[] {
  const names = targets.flatMap(({ name, service }) => [name, service]);
  return [...new Set([...names, ...roles.filter((role) => candidatesOf(role, targets).length > 0)])];
}

/** The names of the processes that a word means now. Empty if no process has the role. */
export async function resolveTarget(
  word: string,
  targets: readonly Target[],
  host: LabHost,
): Promise<string[]> {
  const names = candidatesOf(word, targets).map(({ name }) => name);
  if (names.length === 0 || !isRole(word) || word === 'order-taker' || word === 'order-takers') return names;
  const holder = await host.findRole(word === 'replicas' ? 'primary' : word);
  if (holder === undefined) return [];
  return word === 'replicas' ? names.filter((name) => name !== holder) : [holder];
}
