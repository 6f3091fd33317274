import {
  allProtections,
  cacheProtectionNames,
  settingsSchema,
  type CacheProtection,
  type CacheProtections,
  type SettingsChange,
} from '#contract/control/settings.js';

const allOn = allProtections(true);

interface ConfiguredSettings {
  readonly overload: { readonly enabled: boolean };
  readonly redis?: { readonly disabledProtections?: readonly CacheProtection[] | undefined } | undefined;
}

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
    const disabled = this.configured.redis?.disabledProtections ?? [];
    for (const name of cacheProtectionNames) this.protections[name] = cache[name] ?? !disabled.includes(name);
  }
}
