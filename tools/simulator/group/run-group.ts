import type { Member } from '#protocols/consensus/member.js';
import type { Due, Group } from './group.js';

/** Runs the members of a group as objects, without delay. */
export function runGroup<Message>(
  group: Group<Message>,
  newMember: (name: string) => Member<Message>,
  untilMs: number,
): Map<string, Member<Message>> {
  const members = new Map<string, Member<Message>>();
  const execute = ({ member: name, event }: Due<Message>): void => {
    // A crash ends all that is not on disk.
    const member = event.kind === 'started' ? newMember(name) : members.get(name);
    if (member === undefined) return;
    members.set(name, member);
    group.apply(name, member.step(event));
  };
  group.start().forEach(execute);
  for (let due = group.next(untilMs); due !== undefined; due = group.next(untilMs)) execute(due);
  return members;
}
