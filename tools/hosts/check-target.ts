import { z } from 'zod';
import { Failure } from '#client/failure.js';
import { disturbanceSchema, needsProxy, type Disturbance, type Target, type Verb } from './disturbance.js';

/** @throws Failure that says why no target of this name takes the disturbance */
export function checkTarget(targets: readonly Target[], name: string, disturbance: Disturbance): Target {
  const { error } = disturbanceSchema.safeParse(disturbance);
  if (error !== undefined) throw new Failure(`Cannot disturb ${name}: ${z.prettifyError(error)}`);
  const target = targets.find((one) => one.name === name);
  if (target === undefined) {
    const names = targets.map((one) => one.name).join(', ');
    throw new Failure(`The shop has no process ${name}. Its processes are ${names}.`, {
      code: 'unknown-process',
    });
  }
  const { verb } = disturbance;
  if (!target.verbs.includes(verb)) throw new Failure(`Cannot ${verb} ${name}: ${obstacleOf(verb, target)}.`);
  if (verb === 'kill' && disturbance.forMs !== undefined && !target.canStayDown)
    throw new Failure(`Cannot keep ${name} down: only the launcher of a shop on this machine can.`);
  return target;
}

function obstacleOf(verb: Verb, { kind, verbs }: Target): string {
  if (verbs.length === 0) return 'it does not respond';
  if (needsProxy(verb) && kind !== 'nginx')
    return 'this needs a shop on this machine, started with `npx tristate up --network-faults`';
  if (verb === 'drain')
    return 'this needs another instance of its service, and nginx (in containers: stage 10)';
  return `its verbs are ${verbs.join(', ')}`;
}
