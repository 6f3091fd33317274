import { z } from 'zod';
import { resultsSchema, type Results } from '#contract/console/availability-results.js';
import { removedSchema } from '#contract/control/fault-schemas.js';
import {
  deleteOldReplySchema,
  evolveReplySchema,
  type DeleteOldReply,
  type EvolveReply,
  type EvolveRequest,
} from '#contract/evolve.js';
import {
  begunDisturbanceSchema,
  disturbanceEndSchema,
  listedDisturbanceSchema,
  type BegunDisturbance,
  type Disturbance,
  type DisturbanceEnd,
  type ListedDisturbance,
} from '#contract/faults/disturbance.js';
import { machineLoadsSchema } from '#contract/machine-schemas.js';
import type { MachineLoads } from '#contract/machines.js';
import { releaseReplySchema, type ReleaseReply, type ReleaseRequest } from '#contract/release.js';
import { AdminCalls } from './admin-calls.js';
import { Failure } from './failure.js';
import { FrontDoorClient } from './front-door-client.js';

/** Later results would no longer describe the present. */
const resultsTimeoutMs = 2_000;
/** The checks before a run of `evolve` read the databases. */
const evolveTimeoutMs = 60_000;
/** The launcher first looks up each old order in the new databases. */
const deleteTimeoutMs = 280_000;
/**
 * The timeout is long because a release replaces the instances one at a time. If the new version fails, the same
 * request also rolls them back.
 */
const releaseTimeoutMs = 280_000;

/**
 * Asks the launcher of a shop on this machine to disturb its processes, or to evolve the shop. The launcher ends each
 * disturbance after its time.
 */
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

  /** The load of each machine during the last second; undefined for a shop without machines. */
  async machineLoads(): Promise<MachineLoads | undefined> {
    const call = { method: 'GET', path: '/machines' } as const;
    const failure = 'The launcher could not report the load of its machines';
    return (await this.admin.request(call, machineLoadsSchema.nullable(), failure)) ?? undefined;
  }

  /** The latest results of customers' requests at nginx; undefined at stages without nginx. */
  async results(): Promise<Results | undefined> {
    const call = { method: 'GET', path: '/results', timeoutMs: resultsTimeoutMs } as const;
    const failure = 'The launcher could not report the results at nginx';
    return (await this.admin.request(call, resultsSchema.nullable(), failure)) ?? undefined;
  }

  /** Suspends the CPU quotas of all machines for `forMs`; 0 restores them. */
  async suspendQuotas(forMs: number): Promise<void> {
    const call = { method: 'POST', path: '/machines/suspension', body: { forMs } } as const;
    await this.admin.request(call, z.object({}), 'The launcher could not change the CPU quotas');
  }

  /**
   * Starts, promotes or rolls back a version. Resolves when every changed instance receives requests, or has stopped.
   * @throws Failure if the request is refused, or if the new version failed to start and was removed
   */
  async release(body: ReleaseRequest): Promise<ReleaseReply> {
    const call = { method: 'POST', path: '/release', body, timeoutMs: releaseTimeoutMs } as const;
    const schema = z.union([releaseReplySchema, z.object({ refused: z.string() })]);
    const reply = await this.admin.request(call, schema, 'The launcher could not release the version');
    if ('refused' in reply) throw new Failure(reply.refused);
    return reply;
  }

  /** Begins a run, and returns at once. The launcher continues it without the caller. */
  evolve(body: EvolveRequest): Promise<EvolveReply> {
    const call = { method: 'POST', path: '/evolve', body, timeoutMs: evolveTimeoutMs } as const;
    return this.admin.request(call, evolveReplySchema, 'The launcher could not evolve the shop');
  }

  /** The current or latest run. */
  readEvolve(): Promise<EvolveReply> {
    const call = { method: 'GET', path: '/evolve', timeoutMs: evolveTimeoutMs } as const;
    return this.admin.request(call, evolveReplySchema, 'The launcher could not report its progress');
  }

  /** The current step is undone, or completed if it has passed its switch. The run then ends as `failed`. */
  cancelEvolve(): Promise<EvolveReply> {
    const call = { method: 'DELETE', path: '/evolve' } as const;
    return this.admin.request(call, evolveReplySchema, 'The launcher could not cancel the run');
  }

  /**
   * Drops the read-only databases that `evolve` has left behind. If `setAside` is given, it drops nothing, and instead
   * renames or moves the databases and clusters in that list.
   */
  deleteOldDatabases(discardsOwnObjects = false, setAside?: string[]): Promise<DeleteOldReply> {
    const body = { discardsOwnObjects, setAside };
    const call = { method: 'DELETE', path: '/old-databases', body, timeoutMs: deleteTimeoutMs } as const;
    return this.admin.request(call, deleteOldReplySchema, 'The launcher could not delete the old databases');
  }
}

function pathOf(name: string): string {
  return `/processes/${encodeURIComponent(name)}/disturbances`;
}
