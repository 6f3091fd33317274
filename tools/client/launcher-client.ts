import { z } from 'zod';
import { removedSchema } from '#contract/control/fault-schemas.js';
import {
  begunDisturbanceSchema,
  disturbanceEndSchema,
  listedDisturbanceSchema,
  type BegunDisturbance,
  type Disturbance,
  type DisturbanceEnd,
  type ListedDisturbance,
} from '#contract/faults/disturbance.js';
import { AdminCalls } from './admin-calls.js';
import { FrontDoorClient } from './front-door-client.js';

/** Asks the launcher of a shop on this machine to disturb its processes. The launcher ends each disturbance after its time. */
export class LauncherClient {
  private readonly admin: AdminCalls;

  constructor(port: number, adminToken: string) {
    this.admin = new AdminCalls(new FrontDoorClient(`http://127.0.0.1:${port}`), adminToken);
  }

  begin(name: string, body: Disturbance): Promise<BegunDisturbance> {
    const call = { method: 'POST', path: pathOf(name), body } as const;
    return this.admin.request(call, begunDisturbanceSchema, `The launcher could not ${body.verb} ${name}`);
  }

  end(id: string): Promise<DisturbanceEnd> {
    const call = { method: 'DELETE', path: `/disturbances/${id}` } as const;
    return this.admin.request(call, disturbanceEndSchema, 'The launcher could not end a fault');
  }

  /** Ends the disturbances of one process, or of all. @returns their number */
  async endAll(name?: string): Promise<number> {
    const call = { method: 'DELETE', path: name === undefined ? '/disturbances' : pathOf(name) } as const;
    return (await this.admin.request(call, removedSchema, 'The launcher could not end its faults')).removed;
  }

  list(): Promise<ListedDisturbance[]> {
    const call = { method: 'GET', path: '/disturbances' } as const;
    return this.admin.request(
      call,
      z.array(listedDisturbanceSchema),
      'The launcher could not list its faults',
    );
  }
}

function pathOf(name: string): string {
  return `/processes/${encodeURIComponent(name)}/disturbances`;
}
