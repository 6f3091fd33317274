/** The settings that an operator can change at run time. They live in the store, and in no database. */
import type { BalancingChange } from '#client/balancing-client.js';
import type { ControlClient } from '#client/control-client.js';
import type { Cluster } from '#client/database-client.js';
import { Failure } from '#client/failure.js';
import type { SettingsChange } from '#contract/control/settings.js';

export interface OperatorSettings {
  readonly clusters: readonly Pick<Cluster, 'name' | 'mode' | 'synchronous'>[];
  /** Absent at the stages without a control plane. */
  readonly ofControlPlane?: { readonly balancing: BalancingChange; readonly settings: SettingsChange };
}

export async function readOperatorSettings(control: ControlClient): Promise<OperatorSettings> {
  const clusters = (await control.database.findAll()).map(({ name, mode, synchronous }) => ({
    name,
    mode,
    synchronous,
  }));
  const balancing = await control.balancing.read().catch((error: unknown) => {
    if (!(error instanceof Failure && error.code === 'no-control-streams')) throw error;
  });
  if (balancing === undefined) return { clusters };
  return { clusters, ofControlPlane: { balancing, settings: (await control.settings.read()).settings } };
}

/** Can be repeated. @throws Failure while the shop is not ready */
export async function applyOperatorSettings(
  control: ControlClient,
  { clusters, ofControlPlane }: OperatorSettings,
): Promise<void> {
  for (const { name, mode, synchronous } of clusters) {
    const database = control.database.of(name || undefined);
    await database.setSynchronous(synchronous);
    await database.setMode(mode);
  }
  if (ofControlPlane === undefined) return;
  await control.settings.replace(ofControlPlane.settings);
  await control.balancing.change(ofControlPlane.balancing);
}
