import type { PaxosMessage } from '#protocols/consensus/paxos/messages.js';
import { parseActions, type Action } from '../group/action.js';
import { Group } from '../group/group.js';
import { runGroup } from '../group/run-group.js';
import { membersOf, nameOfMessage, newPaxosMember } from './paxos-group.js';
import type { PaxosAct } from './scenarios.js';

/** The group of an act at time 0. */
export function newPaxosGroup(
  act: PaxosAct,
  seed: number,
  actions: readonly Action[] = [],
): Group<PaxosMessage> {
  const { plan, extraDelayMs, delayMs, forgetful = [] } = act;
  return new Group<PaxosMessage>({
    members: membersOf(plan),
    seed,
    actions: [...parseActions(act.actions), ...actions],
    nameOf: nameOfMessage,
    forgetful: new Set(forgetful),
    ...(extraDelayMs !== undefined && { extraDelayMs }),
    ...(delayMs !== undefined && { delayMs }),
  });
}

/** Runs an act in simulated time. */
export function runPaxosAct(act: PaxosAct, seed: number): Group<PaxosMessage> {
  const group = newPaxosGroup(act, seed);
  runGroup(group, (name) => newPaxosMember(name, act.plan), act.untilMs);
  return group;
}
