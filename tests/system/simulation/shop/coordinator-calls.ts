import type { ExecuteReply, ExecuteRequest } from '#generated/tristate/coordinator/v1/coordinator.js';
import type { Ask, ExecuteResult } from '#transactions/client/coordinator-channels.js';
import { CoordinatorClient } from '#transactions/client/coordinator-client.js';
import type { ProcessLife } from '../kernel/process-life.js';
import type { CoordinatorProcess } from './coordinator-process.js';
import { newLog } from './observation.js';

/** Interval at which a waiting request notices a new coordinator. */
const reconnectMs = 400;

/** The client of one life of a process, over the simulated network. */
export function newCoordinatorClient(
  life: ProcessLife,
  coordinators: readonly CoordinatorProcess[],
): CoordinatorClient {
  const calls = new CoordinatorCalls(life, coordinators);
  return new CoordinatorClient(
    { execute: (...call) => calls.execute(...call), close: () => undefined },
    newLog(life),
  );
}

class CoordinatorCalls {
  /** As on the real streams, a response ends all calls of the process for its transaction. */
  private readonly calls = new Map<string, ((result: ExecuteResult) => void)[]>();

  constructor(
    private readonly life: ProcessLife,
    private readonly coordinators: readonly CoordinatorProcess[],
  ) {}

  /** Like `CoordinatorChannels`: the request waits for an active coordinator, and is sent again to the next one. */
  execute(ask: Ask, deadlineAtMs: number): Promise<ExecuteResult> {
    const { life } = this;
    return life.ask((resolve) => {
      let sentInTerm = 0;
      let cancel = (): void => undefined;
      const end = (result: ExecuteResult): void => {
        cancel();
        resolve(result);
      };
      const look = (): void => {
        // After a pause, two coordinators can consider themselves active.
        const later = this.coordinators.filter(({ activeTerm }) => activeTerm > sentInTerm);
        const to = later[life.world.random.below(later.length)];
        if (to !== undefined) {
          this.send(to, { ...ask, resumed: ask.resumed || sentInTerm > 0 });
          sentInTerm = to.activeTerm;
        }
        if (life.nowMs() >= deadlineAtMs) return end({ outcome: 'timeout' });
        cancel = life.after(sentInTerm === 0 ? reconnectMs / 4 : reconnectMs, look);
      };
      this.calls.set(ask.gid, [...(this.calls.get(ask.gid) ?? []), end]);
      look();
    });
  }

  private send(to: CoordinatorProcess, ask: Ask): void {
    const { process, world } = this.life;
    const request: ExecuteRequest = { correlationId: ask.gid, sender: process.name, sentAtUs: 0, ...ask };
    const receive = (reply: ExecuteReply): void => {
      for (const end of this.calls.get(reply.gid)?.splice(0) ?? []) end({ outcome: 'success', reply });
    };
    const stream = to.openStream();
    world.send(process, to.process, () =>
      stream(request, (reply) => world.send(to.process, process, () => receive(reply))),
    );
  }
}
