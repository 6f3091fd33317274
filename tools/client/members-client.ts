import { z } from 'zod';
import {
  drainedSchema,
  serviceMetricsSchema,
  type ServiceMetrics,
} from '#contract/control/member-schemas.js';
import { listedMembersSchema, type ListedMembers } from '#contract/membership/listed-members.js';
import type { DetectorName } from '#protocols/failure-detector/detector.js';

import type { AdminCalls } from './admin-calls.js';

const noMembersSchema = z.object({ code: z.literal('no-members-here') });

/** Members of a running shop, as the control plane knows them from heartbeats. */
export class MembersClient {
  constructor(private readonly admin: AdminCalls) {}

  list(): Promise<ListedMembers> {
    const call = { method: 'GET', path: '/control/members' } as const;
    return this.admin.request(call, listedMembersSchema, 'The members could not be listed');
  }

  /** Undefined at the stages whose processes send no heartbeats. */
  async find(): Promise<ListedMembers | undefined> {
    const call = { method: 'GET', path: '/control/members' } as const;
    const schema = z.union([listedMembersSchema, noMembersSchema]);
    const found = await this.admin.request(call, schema, 'The members could not be listed', [409]);
    return 'code' in found ? undefined : found;
  }

  readMetrics(service: string): Promise<ServiceMetrics> {
    const call = { method: 'GET', path: `/control/metrics/${encodeURIComponent(service)}` } as const;
    return this.admin.request(call, serviceMetricsSchema, `The metrics of ${service} could not be read`);
  }

  switchDetector(detector: DetectorName): Promise<ListedMembers> {
    const call = { method: 'PUT', path: '/control/members/detector', body: { detector } } as const;
    return this.admin.request(call, listedMembersSchema, 'The detector could not be switched');
  }

  /** @returns the version of the view from which on the member gets no requests */
  async drain(name: string): Promise<number> {
    return (await this.beginDrain(name, '')).version;
  }

  /** The control plane ends this drain after its time. */
  drainFor(name: string, forMs: number): Promise<z.infer<typeof drainedSchema>> {
    return this.beginDrain(name, `?forMs=${forMs}`);
  }

  /** @param id of the one drain that ends; all end without it */
  async undrain(name: string, id?: string): Promise<void> {
    const path = `/control/members/${name}/drain${id === undefined ? '' : `?id=${id}`}`;
    const call = { method: 'DELETE', path } as const;
    await this.admin.request(call, z.unknown(), `${name} could not be taken back into traffic`, [422]);
  }

  private beginDrain(name: string, query: string): Promise<z.infer<typeof drainedSchema>> {
    const call = { method: 'POST', path: `/control/members/${name}/drain${query}` } as const;
    return this.admin.request(call, drainedSchema, `${name} could not be drained`);
  }
}
