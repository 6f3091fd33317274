import type { Member } from '#protocols/consensus/member.js';
import type { Due, Group, Turn } from './group.js';

/**
 * Runs a group of simulated processes inside this process, in virtual time.
 *
 * @param onTurn called after a simulated process has handled an event, and the effects have been carried out
 */
export function runGroup<Message>(
  group: Group<Message>,
  newMember: (name: string) => Member<Message>,
  untilMs: number,
  onTurn?: (turn: Turn<Message>, member: Member<Message>) => void,
): Map<string, Member<Message>> {
  const members = new Map<string, Member<Message>>();
  const execute = (due: Due<Message>): void => {
    const { member: name, event } = due;
    // A crash ends all that is not on disk.
    const member = event.kind === 'started' ? newMember(name) : members.get(name);
    if (member === undefined) return;
    members.set(name, member);
    const effects = member.step(event);
    group.apply(name, effects);
    onTurn?.({ ...due, effects }, member);
  };
  group.start().forEach(execute);
  for (let due = group.next(untilMs); due !== undefined; due = group.next(untilMs)) execute(due);
  return members;
}
