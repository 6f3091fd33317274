import type { Frame, NodeRole, ShopNode } from '#contract/console/live.js';

export type LeadingRole = Extract<NodeRole, 'primary' | 'active' | 'leader'>;

/** The instance that leads a service. */
interface Leader {
  readonly name: string;
  readonly role: LeadingRole;
  /** Absent for the first leader that the page has seen. */
  readonly former?: string;
  readonly sinceMs: number;
}

export type Takeover = Required<Leader>;

/** By service. A leader that has failed stays here until another one leads. */
export type Leaders = ReadonlyMap<string, Leader>;

/** Long enough for a speaker to turn to the screen and explain it. */
const shownMs = 30_000;

export function leadingRoleOf({ role, state, lease }: ShopNode): LeadingRole | undefined {
  const isLeading = role === 'primary' || role === 'active' || role === 'leader';
  return isLeading && state === 'responding' && lease !== 'expired' ? role : undefined;
}

export function followLeaders(known: Leaders, { nodes, atMs }: Pick<Frame, 'nodes' | 'atMs'>): Leaders {
  const next = new Map(known);
  for (const node of nodes) {
    const { name, service } = node;
    const [role, former] = [leadingRoleOf(node), known.get(service)?.name];
    // A leader that was paused claims its role until it learns of its successor.
    const isKept = nodes.some((one) => one.name === former && leadingRoleOf(one) !== undefined);
    if (role === undefined || isKept) continue;
    next.set(service, { name, role, sinceMs: atMs, ...(former !== undefined && { former }) });
  }
  return next;
}

/** The latest one first. */
export function recentTakeovers(leaders: Leaders, nowMs: number): Takeover[] {
  return [...leaders.values()]
    .filter((leader): leader is Takeover => leader.former !== undefined && nowMs - leader.sinceMs < shownMs)
    .toSorted((one, other) => other.sinceMs - one.sinceMs);
}
