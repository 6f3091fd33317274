import { Body, Controller, Get, Put, UseGuards } from '@nestjs/common';
import { Problem } from '#contract/errors/problem.js';
import { AdminGuard } from '#service-kit/http/admin-guard.js';
import type { SettingsView } from '#contract/control/fault-schemas.js';
import { settingsSchema, type SettingsChange } from '#contract/control/settings.js';
import { StoredSettings } from '../adapters/stored-settings.js';
import { ProcessControl } from '../process-control.js';

const withoutControlPlane =
  'This stage has no control plane, which changes settings in a running shop. The protections of the cache can be ' +
  'switched only with one, at stage 10. Load shedding can be chosen at the start: --set overload.enabled=false.';

/** Changes settings of all processes at run time. */
@Controller('control/settings')
@UseGuards(AdminGuard)
export class SettingsController {
  constructor(
    private readonly control: ProcessControl,
    private readonly stored: StoredSettings,
  ) {}

  @Get()
  show(): Promise<SettingsView> {
    return this.view();
  }

  /** Responds when every connected process has applied the settings. */
  @Put()
  async replace(@Body({ schema: settingsSchema }) body: SettingsChange): Promise<SettingsView> {
    // Among several instances of the monolith, only this one would know the change.
    if (!this.control.hasTargets) throw new Problem('no-control-streams', withoutControlPlane);
    this.control.settings.replace(body);
    await this.stored.save('settings', body);
    return this.view();
  }

  private async view(): Promise<SettingsView> {
    const unreached = await this.control.channels.applied();
    return { settings: this.control.settings.current, unreached };
  }
}
