import type { SettingsChange } from '#contract/control/settings.js';
import { settingsViewSchema, type SettingsView } from '#contract/control/fault-schemas.js';
import type { AdminCalls } from './admin-calls.js';

/** Settings of a running shop that an operator can change. */
export class SettingsClient {
  constructor(private readonly admin: AdminCalls) {}

  read(): Promise<SettingsView> {
    const call = { method: 'GET', path: '/control/settings' } as const;
    return this.admin.request(call, settingsViewSchema, 'The settings could not be read');
  }

  /** Replaces all earlier changes. */
  replace(change: SettingsChange): Promise<SettingsView> {
    const call = { method: 'PUT', path: '/control/settings', body: change } as const;
    return this.admin.request(call, settingsViewSchema, 'The settings could not be changed');
  }
}
