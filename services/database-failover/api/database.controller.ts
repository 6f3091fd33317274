import {
  Body,
  Controller,
  Delete,
  Get,
  Header,
  HttpCode,
  Param,
  Post,
  Put,
  Query,
  UseGuards,
  UseInterceptors,
} from '@nestjs/common';
import type { z } from 'zod';
import { Problem } from '#contract/errors/problem.js';
import { ProcessConfig } from '#service-kit/config/process-config.js';
import { AdminGuard } from '#service-kit/http/admin-guard.js';
import type { ClusterView } from '../domain/describe-cluster.js';
import type { ReplicaLag } from '../domain/replica-lags.js';
import { Operator } from '../operator.js';
import { ActiveInstance } from './active-instance.js';
import {
  modeSchema,
  newFailoverSchema,
  newLagSchema,
  serverReportSchema,
  synchronousSchema,
} from '#contract/database/schemas.js';

/** State of the primary and its replicas, and commands to change it. */
@Controller('control/database')
@UseGuards(AdminGuard)
@UseInterceptors(ActiveInstance)
export class DatabaseController {
  constructor(
    private readonly operator: Operator,
    private readonly config: ProcessConfig,
  ) {}

  @Get()
  show(): ClusterView & { readonly failover: string } {
    return { ...this.operator.show(), failover: this.config.name };
  }

  /** Plain text for scripts in the container of a server, which cannot parse JSON. */
  @Get('orders/:member')
  @Header('Content-Type', 'text/plain; charset=utf-8')
  orders(
    @Param('member') member: string,
    @Query({ schema: serverReportSchema }) { data }: z.infer<typeof serverReportSchema>,
  ): Promise<string> {
    return this.operator.ordersOf(member, data === 'yes');
  }

  @Post('failover')
  @HttpCode(200)
  failOver(
    @Body({ schema: newFailoverSchema }) { to }: z.infer<typeof newFailoverSchema>,
  ): Promise<{ epoch: number; primary: string; tookMs: number }> {
    return this.operator.failOver(to);
  }

  @Put('mode')
  async setMode(
    @Body({ schema: modeSchema }) body: z.infer<typeof modeSchema>,
  ): Promise<z.infer<typeof modeSchema>> {
    await this.operator.setMode(body.mode);
    return body;
  }

  @Put('synchronous')
  async setSynchronous(
    @Body({ schema: synchronousSchema }) body: z.infer<typeof synchronousSchema>,
  ): Promise<z.infer<typeof synchronousSchema>> {
    await this.operator.setSynchronous(body.synchronous);
    return body;
  }

  @Post('lags')
  addLag(@Body({ schema: newLagSchema }) body: z.infer<typeof newLagSchema>): Promise<ReplicaLag> {
    return this.operator.addLag(body.member, body.lagMs, body.ttlMs);
  }

  @Delete('lags')
  async removeLags(): Promise<{ removed: number }> {
    return { removed: await this.operator.removeLags() };
  }

  @Delete('lags/:id')
  @HttpCode(204)
  async removeLag(@Param('id') id: string): Promise<void> {
    if ((await this.operator.removeLags(id)) === 0)
      throw new Problem('unknown-fault', 'The lag does not exist, or has ended');
  }
}
