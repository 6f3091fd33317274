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
import { InstanceConfig } from '#service-kit/config/instance-config.js';
import { FailoverConfig } from '../config.js';
import { AdminGuard } from '#service-kit/http/admin-guard.js';
import { refuseDuringEvolve } from '../adapters/evolve-run.js';
import type { ClusterView } from '../domain/describe-cluster.js';
import type { ReplicaLag } from '../domain/replica-lags.js';
import type { WatchedCluster } from '../new-database-failover.js';
import { WatchedClusters } from '../watched-clusters.js';
import { ActiveInstance } from './active-instance.js';
import {
  clusterQuerySchema,
  modeQuerySchema,
  modeSchema,
  newFailoverSchema,
  newLagSchema,
  serverReportSchema,
  synchronousSchema,
} from '#contract/database/schemas.js';

type ClusterQuery = z.infer<typeof clusterQuerySchema>;
type ModeQuery = z.infer<typeof modeQuerySchema>;
type ShownCluster = ClusterView & { readonly name: string; readonly failover: string };

/** State of each primary and its replicas, and commands to change it. */
@Controller('control/database')
@UseGuards(AdminGuard)
@UseInterceptors(ActiveInstance)
export class DatabaseController {
  constructor(
    private readonly clusters: WatchedClusters,
    private readonly config: FailoverConfig,
    private readonly instance: InstanceConfig,
  ) {}

  @Get()
  show(@Query({ schema: clusterQuerySchema }) { cluster }: ClusterQuery): ShownCluster {
    return this.describe(this.clusters.one(cluster));
  }

  @Get('clusters')
  showAll(): { clusters: ShownCluster[] } {
    return { clusters: this.clusters.all.map((cluster) => this.describe(cluster)) };
  }

  /** Plain text for scripts in the container of a server, which cannot parse JSON. */
  @Get('orders/:member')
  @Header('Content-Type', 'text/plain; charset=utf-8')
  orders(
    @Param('member') member: string,
    @Query({ schema: serverReportSchema }) report: z.infer<typeof serverReportSchema>,
  ): Promise<string> {
    return this.clusters.one(undefined, member).operator.ordersOf(member, report);
  }

  @Post('failover')
  @HttpCode(200)
  failOver(
    @Body({ schema: newFailoverSchema }) { to, force }: z.infer<typeof newFailoverSchema>,
    @Query({ schema: clusterQuerySchema }) { cluster }: ClusterQuery,
  ): Promise<{ epoch: number; primary: string; tookMs: number }> {
    return this.clusters.one(cluster, to).operator.failOver(to, force);
  }

  @Put('mode')
  async setMode(
    @Body({ schema: modeSchema }) body: z.infer<typeof modeSchema>,
    @Query({ schema: modeQuerySchema }) query: ModeQuery,
  ): Promise<z.infer<typeof modeSchema>> {
    await Promise.all(this.changeable(query).map(({ operator }) => operator.setMode(body.mode)));
    return body;
  }

  @Put('synchronous')
  async setSynchronous(
    @Body({ schema: synchronousSchema }) body: z.infer<typeof synchronousSchema>,
    @Query({ schema: modeQuerySchema }) query: ModeQuery,
  ): Promise<z.infer<typeof synchronousSchema>> {
    await Promise.all(
      this.changeable(query).map(({ operator }) => operator.setSynchronous(body.synchronous)),
    );
    return body;
  }

  @Post('lags')
  addLag(
    @Body({ schema: newLagSchema }) body: z.infer<typeof newLagSchema>,
    @Query({ schema: clusterQuerySchema }) { cluster }: ClusterQuery,
  ): Promise<ReplicaLag> {
    return this.clusters.one(cluster, body.member).operator.addLag(body.member, body.lagMs, body.ttlMs);
  }

  @Delete('lags')
  async removeLags(): Promise<{ removed: number }> {
    return { removed: await this.endLags() };
  }

  @Delete('lags/:id')
  @HttpCode(204)
  async removeLag(@Param('id') id: string): Promise<void> {
    if ((await this.endLags(id)) === 0)
      throw new Problem('unknown-fault', 'The lag does not exist, or has ended');
  }

  /** Every change of a mode passes here: from the command line, the console, a lab or a client of the API. */
  private changeable({ cluster, by }: ModeQuery): readonly WatchedCluster[] {
    if (by !== 'launcher') refuseDuringEvolve(this.config.databaseFailover.evolveRecordPath);
    return this.clusters.oneOrAll(cluster);
  }

  private describe({ name, operator }: WatchedCluster): ShownCluster {
    return { name, ...operator.show(), failover: this.instance.name };
  }

  /** Ends one lag, or those of all clusters. @returns their number */
  private async endLags(id?: string): Promise<number> {
    const counts = await Promise.all(this.clusters.all.map(({ operator }) => operator.removeLags(id)));
    return counts.reduce((sum, count) => sum + count, 0);
  }
}
