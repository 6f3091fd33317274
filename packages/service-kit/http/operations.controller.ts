import { Body, Controller, Get, HttpCode, Optional, Post, Query, Res, UseGuards } from '@nestjs/common';
import type { FastifyReply } from 'fastify';
import { ContextDatabases } from '#database/contexts/context-databases.js';
import { sharedCluster } from '#contract/database/cluster-names.js';
import { gateChangeSchema, type GateChange } from '#contract/gate.js';
import { selfActionSchema, type Pulse, type SelfAction, type SelfReply } from '#contract/console/pulse.js';
import { ProcessConfig } from '../config/process-config.js';
import { requestFaults } from '../disturbances/request-faults.js';
import { actOnSelf } from '../faults/self-actions.js';
import { Health } from '../health/health.js';
import { Logger } from '../logging/logger.js';
import { Metrics } from '../metrics/metrics.js';
import { Admission } from '../overload/admission.js';
import { RestClients } from '../rest/rest-client.js';
import { AdminGuard } from './admin-guard.js';
import { Gate } from './gate.js';
import { SelfGuard } from './self-guard.js';

/** Routes of every process about its own state. */
@Controller()
export class OperationsController {
  constructor(
    private readonly health: Health,
    private readonly metrics: Metrics,
    private readonly config: ProcessConfig,
    private readonly logger: Logger,
    private readonly gate: Gate,
    private readonly rest: RestClients,
    private readonly admission: Admission,
    @Optional() private readonly databases?: ContextDatabases,
  ) {}

  /** Liveness: the process responds. This check does not use the database. */
  @Get('healthz')
  alive(): { status: 'alive' } {
    return { status: 'alive' };
  }

  /**
   * A process counts as ready even if it can only read. With `?for=writes`, it counts as ready only if each of its
   * database clusters also accepts writes.
   */
  @Get('readyz')
  async ready(
    @Res({ passthrough: true }) reply: FastifyReply,
    @Query('for') purpose?: string,
  ): Promise<object> {
    const { ready: canRead, checks } = await this.health.readiness();
    const clusters = purpose === 'writes' ? (this.databases?.clusters ?? []) : [];
    if (clusters.some((database) => database.refusal() !== undefined)) checks['writes'] = 'failing';
    const ready = canRead && checks['writes'] === undefined;
    void reply.status(ready ? 200 : 503);
    return { status: ready ? 'ready' : 'not-ready', checks };
  }

  @Get('metrics')
  async scrape(@Res() reply: FastifyReply): Promise<void> {
    const { registry } = this.metrics;
    await reply.header('Content-Type', registry.contentType).send(await registry.metrics());
  }

  /** Counters for the console, which reads them twice a second. */
  @Get('pulse')
  pulse(): Pulse {
    const { name, version, canaryPercent } = this.config;
    const refusals = (this.databases?.clusters ?? []).flatMap((database) => {
      const refusal = database.refusal();
      return refusal === undefined ? [] : [[database.cluster ?? sharedCluster, refusal] as const];
    });
    const pulse: Pulse = {
      ...this.metrics.traffic.pulse(name),
      version,
      canaryPercent,
      ...(refusals.length > 0 && { refusals: Object.fromEntries(refusals) }),
      ...(this.admission.isOverloaded && { overloaded: true }),
    };
    return requestFaults.isActive ? { ...pulse, disturbances: requestFaults.list(name) } : pulse;
  }

  @Post('gate')
  @HttpCode(200)
  @UseGuards(AdminGuard)
  async changeGate(@Body({ schema: gateChangeSchema }) body: GateChange): Promise<{ isInForce: boolean }> {
    return { isInForce: await this.gate.change(body) };
  }

  @Post('warm-up')
  @HttpCode(204)
  @UseGuards(AdminGuard)
  async warmUp(): Promise<void> {
    const { service, transport, peers } = this.config;
    await this.databases?.warmUp();
    if (service === 'order' && transport === 'rest') await this.rest.warmUp([...peers.keys()]);
  }

  @Post('self')
  @HttpCode(202)
  @UseGuards(SelfGuard)
  act(
    @Body({ schema: selfActionSchema }) body: SelfAction,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): SelfReply {
    return actOnSelf(body, reply.raw, this.logger);
  }
}
