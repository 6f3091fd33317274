import { Body, Controller, Get, Put, UseGuards } from '@nestjs/common';
import { Problem } from '#contract/errors/problem.js';
import { AdminGuard } from '#service-kit/http/admin-guard.js';
import {
  BalancingSettings,
  type BalancingChange,
  type BalancingState,
} from '../domain/balancing-settings.js';
import { StoredSettings } from '../adapters/stored-settings.js';
import { balancingChangeSchema } from '#contract/control/balancing-openapi.js';

const withoutControlPlane =
  'This stage has no control plane, which `balance` needs. Weights, ejection and the strategy between the services exist ' +
  'only with one, at stage 10. A stage with nginx takes its strategy at the start: --set balancing.frontDoor=least-conn.';

/** Changes how nginx and the services choose instances at run time. */
@Controller('control/balancing')
@UseGuards(AdminGuard)
export class BalancingController {
  constructor(
    private readonly held: BalancingSettings | undefined,
    private readonly stored: StoredSettings,
  ) {}

  @Get()
  show(): BalancingState {
    return this.balancing.current();
  }

  /** Responds when the members are being informed. nginx needs another half second. */
  @Put()
  async change(@Body({ schema: balancingChangeSchema }) body: BalancingChange): Promise<BalancingState> {
    const refusal = this.balancing.change(body);
    if (refusal !== undefined) throw new Problem(refusal.code, refusal.detail);
    await this.stored.save('balancing', this.balancing.chosen);
    return this.balancing.current();
  }

  private get balancing(): BalancingSettings {
    if (this.held === undefined) throw new Problem('no-control-streams', withoutControlPlane);
    return this.held;
  }
}
