import {
  allProtections,
  cacheProtectionNames,
  settingsSchema,
  type CacheProtections,
  type SettingsChange,
} from '#contract/control/settings.js';
import type { ConfiguredSettings } from '../config/settings-config.js';

const allOn = allProtections(true);

/** Settings of one process. Changes by the control plane end with its stream. */
export class Settings {
  private change: SettingsChange = {};
  private protections = allOn;

  constructor(private readonly configured: ConfiguredSettings) {
    this.apply('');
  }

  get cache(): CacheProtections {
    return this.protections;
  }

  get sheds(): boolean {
    return this.change.overload?.enabled ?? this.configured.overload.enabled;
  }

  /** @param json a SettingsChange, which replaces the one before; empty for none */
  apply(json: string): void {
    this.change = json === '' ? {} : settingsSchema.parse(JSON.parse(json));
    const { cache = {} } = this.change;
    this.protections = { ...allOn };
    const disabled = this.configured.disabledProtections ?? [];
    for (const name of cacheProtectionNames) this.protections[name] = cache[name] ?? !disabled.includes(name);
  }
}
