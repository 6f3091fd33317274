import { signal } from '@preact/signals';
import type { ShopNode } from '#contract/console/live.js';
import type { GroupAction } from './node-actions.js';

/** A cut or a partition for which the operator is choosing processes. */
export interface ChosenGroup {
  readonly act: GroupAction;
  readonly name: string;
  readonly others: readonly string[];
}

export const chosenGroup = signal<ChosenGroup | undefined>(undefined);

/** Adds a process to the group, or removes it. nginx is on no side of a partition. */
export function toggleMember(group: ChosenGroup, { name, kind }: ShopNode): void {
  if (name === group.name || (kind === 'nginx' && group.act === 'partition')) return;
  const others = group.others.filter((other) => other !== name);
  chosenGroup.value = { ...group, others: others.length < group.others.length ? others : [...others, name] };
}
