import { Controller, Get, Param, UseGuards } from '@nestjs/common';
import type { ServiceMetrics } from '#contract/control/member-schemas.js';
import { Problem } from '#contract/errors/problem.js';
import { AdminGuard } from '#service-kit/http/admin-guard.js';
import { readMetrics } from '../adapters/call-process.js';
import { ServiceMembers } from '../domain/service-members.js';

/** The metrics of the members, for an operator who reaches only the front door. */
@Controller('control/metrics')
@UseGuards(AdminGuard)
export class MetricsController {
  constructor(private readonly members: ServiceMembers | undefined) {}

  @Get(':service')
  async read(@Param('service') service: string): Promise<ServiceMetrics> {
    if (this.members === undefined) throw new Problem('no-members-here');
    const { members } = this.members.view();
    const running = members.filter((member) => member.service === service && member.state !== 'dead');
    const read = running.map(async ({ name, httpAddress }) => {
      const metrics = await readMetrics(httpAddress);
      // A sum without this instance would look like a counter that has fallen.
      if (metrics === undefined) throw new Problem('upstream-unavailable', `${name} does not respond`);
      return { name, metrics };
    });
    return { instances: await Promise.all(read) };
  }
}
