import { Failure } from '#client/failure.js';
import { waitFor } from '#client/wait-for.js';
import type { EvolveReply, EvolveRun } from '#contract/evolve.js';
import type { LauncherClient } from '#client/launcher-client.js';
import type { Action } from '../file/experiment.js';

const pollIntervalMs = 200;
/** As long as the longest load. */
const maxRunMs = 600_000;

/**
 * Begins to evolve the experiment's own shop.
 * @returns a function that waits for the end, and throws a Failure unless the shop has reached the stage
 */
export async function beginEvolve(
  launcher: Pick<LauncherClient, 'evolve' | 'readEvolve'>,
  { to, method }: Extract<Action, { verb: 'evolve' }>,
): Promise<() => Promise<void>> {
  let run = requireRun(await launcher.evolve({ to, method }));
  const hasEnded = async (): Promise<boolean> => {
    run = requireRun(await launcher.readEvolve());
    return run.state !== 'running';
  };
  return async () => {
    await waitFor(hasEnded, { timeoutMs: maxRunMs, intervalMs: pollIntervalMs });
    // A broken invariant is a result of the trial, which checks them itself.
    if (run.stage !== to) throw new Failure(run.error ?? `the shop is still at stage ${run.stage}`);
  };
}

function requireRun(reply: EvolveReply): EvolveRun {
  if ('refused' in reply) throw new Failure(reply.refused);
  return reply;
}
