import { Controller, Get, Inject, Query, UseGuards } from '@nestjs/common';
import type { z } from 'zod';
import { ControlPlaneConfig } from '../config.js';
import { declaredLinks } from '#contract/declarations.js';
import { Problem } from '#contract/errors/problem.js';
import { AdminGuard } from '#service-kit/http/admin-guard.js';
import { checkInvariants, type Books, type Verdict } from '../domain/check-invariants.js';
import { ProcessControl } from '../process-control.js';
import { invariantsQuerySchema, type Topology } from '#contract/control/schemas.js';

export const BOOKS = Symbol('BOOKS');

/** Routes for the operator of a shop. */
@Controller('control')
@UseGuards(AdminGuard)
export class ControlController {
  constructor(
    @Inject(BOOKS) private readonly books: () => Books,
    private readonly config: ControlPlaneConfig,
    private readonly control: ProcessControl,
  ) {}

  @Get('topology')
  topology(): Topology {
    const { services } = this.config;
    const { topology } = this.control;
    if (topology === undefined) throw new Problem('not-found', 'This process does not know the topology');
    const running = topology.processes.map(({ service }) => service);
    return { ...topology, links: declaredLinks(services, running) };
  }

  @Get('invariants')
  invariants(
    @Query({ schema: invariantsQuerySchema }) { waitMs, maxGids }: z.infer<typeof invariantsQuerySchema>,
  ): Promise<Verdict> {
    return checkInvariants(this.books(), waitMs, maxGids);
  }
}
