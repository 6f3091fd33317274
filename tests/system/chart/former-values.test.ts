import { describe, expect, it } from '@jest/globals';
import { listFiles } from '#bootstrap/shared/folders.mjs';
import { formerNames } from '#contract/former-names.js';
import { chooseValues, serviceNames } from '#launcher/plan/topology.js';
import { readOwnValues } from '#launcher/plan/values/own-values.js';
import { readSchema } from '#launcher/plan/values/schema.js';
import { sampleOf } from '../../support/run/runs-all.js';
import { helm, objectsOf, render } from './render.js';
import { chartFolder } from './tools.js';

describe('values of earlier releases', () => {
  it.each(sampleOf(listFiles('tests/system/releases', '.yaml'), 3))(
    '%s gives Helm and the launcher the same instances',
    async (file) => {
      const own = await readOwnValues({ values: [file] }, readSchema(chartFolder));
      const { services, store } = chooseValues(chartFolder, { own }).values;
      const objects = objectsOf(render(`../../${file}`));
      const rendered = (name: string): unknown => {
        const [scaler, set] = ['HorizontalPodAutoscaler', 'StatefulSet'].map(
          (wanted) =>
            objects.find(({ kind, metadata }) => kind === wanted && metadata.name === `tristate-${name}`)
              ?.spec,
        );
        return scaler?.['minReplicas'] ?? set?.['replicas'] ?? 0;
      };
      expect(serviceNames.map(rendered)).toEqual(serviceNames.map((name) => services[name].replicas));
      expect(rendered('store')).toBe(store.replicas);
      expect(file.includes('stages/0') ? store.replicas : 0).toBe(0);
    },
  );

  it('render the same under their former names, and yield to a current name', () => {
    const former = [
      'services.supervisor.replicas=1',
      'services.registry.resources={"limits":{"cpu":"1"}}',
      'orders.maxUnderWay=11',
      'overload={"ordersUnderWay":12,"readsUnderWay":1,"readsInFlight":13}',
    ];
    const current = [
      'services.database-failover.replicas=1',
      'services.control-plane.resources={"limits":{"cpu":"1"}}',
      'orders.maxInFlight=11',
      'overload={"ordersInFlight":12,"readsInFlight":13}',
    ];
    expect(render(undefined, ...former)).toBe(render(undefined, ...current));
  });

  it('keep a CPU target in percent, and name its successor in the notes', () => {
    const { output } = helm(
      'install',
      'tristate',
      chartFolder,
      '--dry-run=client',
      '--set',
      'autoscaling.enabled=true,autoscaling.targetCpuPercent=60',
    );
    expect(output).toContain('averageUtilization: 60');
    expect(output).toContain('Use autoscaling.targetCpu instead');
  });

  it('find the keys of own Secrets under either name', () => {
    const rendered = render(undefined, 'secrets={"existingKeys":"keys","existingDatabase":"database"}');
    for (const key of Object.entries(formerNames.secret).flat())
      expect(rendered).toContain(`- key: ${key}\n`);
    expect(
      JSON.stringify(objectsOf(rendered)).match(
        /"path":"(registry|supervisor)\.[\w-]+"\}\],"optional":true/g,
      ),
    ).toHaveLength(3);
  });
});
