import { describe, expect, it } from '@jest/globals';
import { frontDoorOf } from '#launcher/servers/local-front-door.js';
import { planShop, portsNeeded } from '#launcher/plan/plan.js';
import { settingsOf } from '#launcher/postgres/start-database.js';
import { planService } from '#launcher/servers/services.js';
import { openStateFolder } from '#launcher/state/state-folder.js';
import { storeUrls } from '#launcher/servers/store.js';
import { contradictions, mergeValues, readValues, type Values } from '#launcher/plan/topology.js';
import { mappingOf, valueAt } from '#launcher/plan/values/mapping.js';
import { planMachines } from '#launcher/plan/values/plan-machines.js';
import { mainTypeOf } from '#launcher/plan/values/schema.js';
import { noticesWithoutEffect } from '#launcher/plan/values/without-effect.js';
import { chartFolder } from './tools.js';
import { leaves, type Leaf } from './values-table.js';
import { newTempFolder } from '../../support/run/temp-folder.js';

const folder = newTempFolder();
const state = openStateFolder(folder);

/**
 * The values whose effect `plansOf` cannot show, because the launcher reads them directly: for its messages, the
 * console, Redis, the network fault proxy, the liveness probe and the clusters' mode.
 */
const usedDirectly =
  /^(stage\.|postgres\.(networkFaults|patience|synchronous)$|console\.enabled$|redis\.maxMemoryMb$)/;

describe.each([1, 5, 8, 9, 10])('on one machine at stage %i', (stage) => {
  const values = readValues(chartFolder, stage);
  const outcomes = leaves()
    .filter(({ path }) => !usedDirectly.test(path))
    .flatMap((leaf) => {
      const { path } = leaf;
      const changed = mergeValues(
        { ...values },
        mappingOf(path, otherValue(leaf, values)),
      ) as unknown as Values;
      if (contradictions(changed).length > 0) return [];
      return { path, plans: plansOf(changed), notice: noticesWithoutEffect([path], changed)[0] };
    });
  const unchanged = plansOf(values);

  it('every value of the schema changes a process, is rejected, or is reported', () => {
    expect(outcomes.length).toBeGreaterThan(100);
    const ignored = outcomes.filter(({ plans, notice }) => plans === unchanged && notice === undefined);
    expect(ignored.map(({ path }) => path)).toEqual([]);
  });

  it('no value that changes a process is reported as one for Kubernetes', () => {
    const misreported = outcomes.filter(
      ({ plans, notice }) => plans !== unchanged && notice?.includes('Kubernetes'),
    );
    expect(misreported.map(({ path }) => path)).toEqual([]);
  });
});

function otherValue({ path, node }: Leaf, values: Values): unknown {
  const value = valueAt(values, path);
  if (node.enum !== undefined) return node.enum.find((choice) => choice !== value);
  if (typeof value === 'boolean') return !value;
  if (typeof value === 'number') return value + 1;
  if (mainTypeOf(node) === 'array') return ['other'];
  return mainTypeOf(node) === 'object' ? { other: 'other' } : 'other';
}

/** Arguments and environments of the services, their machines, and the settings of PostgreSQL and nginx. */
function plansOf(values: Values): string {
  const plan = planShop(values, {
    frontDoor: 8080,
    others: Array.from({ length: portsNeeded(values) }, (_, index) => index + 1),
  });
  const context = {
    ...plan,
    state,
    values,
    url: '',
    storeUrls: storeUrls(values, plan.store),
    consoleUrl: undefined,
  };
  return JSON.stringify([
    plan,
    plan.services.map((service) => planService(service, context)),
    planMachines(
      values,
      plan.services.map(({ name }) => ({ name, kind: 'service' })),
    ),
    settingsOf({ values, plan }),
    values.frontDoor.enabled && frontDoorOf(values),
  ]);
}
