import type { z } from 'zod';
import type { Call, FrontDoorClient } from './front-door-client.js';

/** Calls of /control, which need the admin token. */
export class AdminCalls {
  constructor(
    private readonly frontDoor: FrontDoorClient,
    private readonly adminToken: string,
  ) {}

  /** @throws Failure that begins with `failure`, for each status that is neither 2xx nor `accepted` */
  request<T>(call: Call, schema: z.ZodType<T>, failure: string, accepted: number[] = []): Promise<T> {
    return this.frontDoor.request({ ...call, token: this.adminToken }, schema, failure, accepted);
  }
}
