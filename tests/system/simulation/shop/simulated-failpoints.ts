import type { Failpoint } from '#protocols/commit/failpoints.js';
import { InjectedFault, type Failpoints, type Hit } from '#service-kit/faults/failpoints.js';
import { pointIndex } from '../kernel/coverage.js';
import type { ProcessLife } from '../kernel/process-life.js';

/** The failpoints of a simulated process, at which the faults of the schedule act. */
export class SimulatedFailpoints implements Failpoints {
  constructor(private readonly life: ProcessLife) {}

  hit(point: Failpoint): Promise<Hit> | undefined {
    const { life } = this;
    const { world, process } = life;
    if (life.isOver) return untilCrash();
    if (!world.hasArmedFaults) return undefined;
    const fault = world.passFailpoint(process, pointIndex(point));
    if (fault === undefined) return undefined;
    const later = (delayMs: number): Promise<Hit> =>
      new Promise((resolve) => world.plan(process, delayMs, () => resolve('go')));
    switch (fault.action) {
      case 'crash':
        world.crash(process, fault.forMs);
        return untilCrash();
      case 'pause':
        world.pause(process, fault.forMs);
        return later(0);
      case 'delay':
        return later(fault.forMs);
      case 'error':
        return Promise.reject(new InjectedFault(point));
      case 'duplicate':
        return Promise.resolve('duplicate');
      case 'drop-request':
      case 'drop-reply':
        return Promise.resolve('drop');
    }
  }
}

/** The code of a crashed process does not continue. */
function untilCrash(): Promise<never> {
  return new Promise(() => undefined);
}
