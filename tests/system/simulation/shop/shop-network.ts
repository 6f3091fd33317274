import type { BranchReply, BranchRequest } from '#generated/tristate/participant/v1/participant.js';
import { toPhase } from '#transactions/participant/branch-message.js';
import type { Random } from '../kernel/random.js';
import type { World } from '../kernel/world.js';
import type { BranchChannels } from './branch-channels.js';
import type { CoordinatorProcess } from './coordinator-process.js';
import type { ShopPlan } from './draw-shop.js';
import type { ParticipantProcess } from './participant-process.js';

/** Whether the plan keeps this decision of 3PC from its branch. That counts as a disturbance. */
export function isCutOff(world: World, { cutOff }: ShopPlan, request: BranchRequest): boolean {
  const phase = toPhase(request.phase);
  const isDecision = phase === 'pre-commit' || phase === 'do-commit';
  if (!isDecision || world.isHealed || !cutOff.includes(request.branch)) return false;
  world.disturbances += 1;
  return true;
}

/** Sends a request to one of the instances, and its replies back. */
export function sendToParticipant(
  random: Random,
  from: BranchChannels,
  copies: readonly ParticipantProcess[],
  request: BranchRequest,
): void {
  const to = copies[copies.length > 1 ? random.below(copies.length) : 0];
  if (to === undefined) return;
  const { world, process } = from.life;
  const reply = (answer: BranchReply): void => world.send(to.process, process, () => from.receive(answer));
  world.send(process, to.process, () => to.receive(request, reply));
}

export function sendToCoordinators(
  world: World,
  from: ParticipantProcess,
  coordinators: readonly CoordinatorProcess[],
  reply: BranchReply,
): void {
  for (const { process, openChannels } of coordinators) {
    if (openChannels !== undefined) world.send(from.process, process, () => openChannels.receive(reply));
  }
}
