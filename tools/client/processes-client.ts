import {
  pulseSchema,
  selfReplySchema,
  selfTimeoutMs,
  type SelfAction,
  type SelfReply,
} from '#contract/console/pulse.js';
import { processPulsesSchema, type ProcessPulse } from '#contract/control/process-openapi.js';
import type { Topology } from '#contract/control/schemas.js';
import type { AdminCalls } from './admin-calls.js';
import { Failure } from './failure.js';
import { FrontDoorClient } from './front-door-client.js';

const pulseTimeoutMs = 2_000;
/** Time that the way through the front door may add. */
const relayMs = 2_000;

/** The processes of the services, one by one. */
export interface Processes {
  list(): Promise<readonly ProcessPulse[]>;
  /** @throws Failure if the process does not exist, or does not respond */
  act(name: string, action: SelfAction): Promise<SelfReply>;
}

/** Reaches the processes through the front door. */
export class ProcessesClient implements Processes {
  constructor(private readonly admin: AdminCalls) {}

  async list(): Promise<readonly ProcessPulse[]> {
    const call = { method: 'GET', path: '/control/processes' } as const;
    return (await this.admin.request(call, processPulsesSchema, 'The processes could not be listed'))
      .processes;
  }

  act(name: string, body: SelfAction): Promise<SelfReply> {
    const path = `/control/processes/${encodeURIComponent(name)}`;
    const call = { method: 'POST', path, body, timeoutMs: selfTimeoutMs(body) + relayMs } as const;
    return this.admin.request(call, selfReplySchema, `${name} could not be changed`);
  }
}

/** Calls the processes at their own addresses, which works also while the front door is down. */
export class DirectProcesses implements Processes {
  constructor(
    private readonly processes: Topology['processes'],
    private readonly adminToken: string,
  ) {}

  list(): Promise<readonly ProcessPulse[]> {
    const call = { method: 'GET', path: '/pulse', timeoutMs: pulseTimeoutMs } as const;
    const read = this.processes.map(async ({ name, service, httpAddress }) => {
      const answer = await new FrontDoorClient(`http://${httpAddress}`).call(call);
      return {
        name,
        service,
        pulse: answer.kind === 'answer' ? pulseSchema.safeParse(answer.body).data : undefined,
      };
    });
    return Promise.all(read);
  }

  async act(name: string, body: SelfAction): Promise<SelfReply> {
    const process = this.processes.find((one) => one.name === name);
    if (process === undefined) {
      const names = this.processes.map((one) => one.name).join(', ');
      throw new Failure(`The shop has no process ${name}. Its processes are ${names}.`, {
        code: 'unknown-process',
      });
    }
    const client = new FrontDoorClient(`http://${process.httpAddress}`);
    const call = {
      method: 'POST',
      path: '/self',
      token: this.adminToken,
      body,
      timeoutMs: selfTimeoutMs(body),
      // Node accepts one connection in each turn of its event loop. At an overloaded process, a new connection would
      // wait for seconds behind the new connections of nginx.
      reusesConnection: true,
    };
    return client.request(call, selfReplySchema, `${name} could not be changed`);
  }
}
