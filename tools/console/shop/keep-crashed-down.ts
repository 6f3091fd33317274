import { FrontDoorClient } from '#client/front-door-client.js';
import { waitFor } from '#client/wait-for.js';
import type { Topology } from '#contract/control/schemas.js';

type Instance = Pick<Topology['processes'][number], 'name' | 'httpAddress'>;

/** Far less than a process needs to start. */
const lookEveryMs = 50;
const lookTimeoutMs = 200;

/**
 * Watches the instances of a service, and keeps the first one that crashes down. The launcher restarts a coordinator
 * within its lease, so that it would often succeed itself, and an audience would not see the standby take over.
 *
 * @returns once the instances are watched
 */
export async function keepCrashedDown(
  instances: readonly Instance[],
  keepDown: (name: string) => Promise<unknown>,
  timeoutMs: number,
): Promise<void> {
  const running = await notEnded(instances);
  // Without a standby, only a restart helps.
  if (running.length < 2) return;
  const findCrashed = async (): Promise<Instance | undefined> => {
    const left = await notEnded(running);
    return running.find((instance) => !left.includes(instance));
  };
  // Without a launcher nothing can be kept down, and the order still ends.
  waitFor(findCrashed, { timeoutMs, intervalMs: lookEveryMs })
    .then((crashed) => crashed && keepDown(crashed.name))
    .catch(() => undefined);
}

async function notEnded(instances: readonly Instance[]): Promise<Instance[]> {
  const looks = instances.map(async (instance) => {
    const client = new FrontDoorClient(`http://${instance.httpAddress}`);
    const answer = await client.call({ method: 'GET', path: '/pulse', timeoutMs: lookTimeoutMs });
    return answer.loss === 'connect' ? [] : [instance];
  });
  return (await Promise.all(looks)).flat();
}
