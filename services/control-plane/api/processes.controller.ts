import { Body, Controller, Get, Headers, HttpCode, Param, Post, Res, UseGuards } from '@nestjs/common';
import type { FastifyReply } from 'fastify';
import { selfActionSchema, type SelfAction, type SelfReply } from '#contract/console/pulse.js';
import type { ProcessPulse } from '#contract/control/process-openapi.js';
import type { Topology } from '#contract/control/schemas.js';
import { Problem } from '#contract/errors/problem.js';
import { ControlPlaneConfig } from '../config.js';
import { actOnSelf } from '#service-kit/faults/self-actions.js';
import { AdminGuard } from '#service-kit/http/admin-guard.js';
import { Logger } from '#service-kit/logging/logger.js';
import { readPulse, relayAction } from '../adapters/call-process.js';
import { ProcessControl } from '../process-control.js';

/** Reaches single processes for an operator who reaches only the front door, as with containers. */
@Controller('control/processes')
@UseGuards(AdminGuard)
export class ProcessesController {
  constructor(
    private readonly config: ControlPlaneConfig,
    private readonly logger: Logger,
    private readonly control: ProcessControl,
  ) {}

  @Get()
  async list(): Promise<{ processes: ProcessPulse[] }> {
    const read = this.processes.map(async ({ name, service, httpAddress }) => ({
      name,
      service,
      routes: this.config.services[service]?.routes,
      pulse: await readPulse(httpAddress),
    }));
    return { processes: await Promise.all(read) };
  }

  @Post(':name')
  @HttpCode(202)
  async act(
    @Param('name') name: string,
    @Body({ schema: selfActionSchema }) action: SelfAction,
    @Headers('authorization') authorization: string,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<SelfReply> {
    const process = this.processes.find((one) => one.name === name);
    if (process === undefined) throw new Problem('not-found', 'The shop has no process of this name');
    if (name === this.config.name) return actOnSelf(action, reply.raw, this.logger);
    return relayAction(process.httpAddress, action, authorization);
  }

  private get processes(): Topology['processes'] {
    return this.control.topology?.processes ?? [];
  }
}
