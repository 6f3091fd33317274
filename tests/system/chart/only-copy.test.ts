// Without a volume, the data of a PostgreSQL server ends with its pod.
import path from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { unpackReleasedChart } from './released-chart.js';
import { ChartCopy, helm, objectsOf, render } from './render.js';
import { chartFolder } from './tools.js';

const [single, apart, replicated] = ['01-single', '02-database-apart', '05-read-write-split'].map(
  (name) => `stages/${name}.yaml`,
);
const noVolumes = 'persistence.enabled=false';
const move = '`npx tristate --kube shop/tristate move-to-volumes shop.backup`';
const serversOf = (objects) =>
  objects.find(({ kind, metadata }) => kind === 'StatefulSet' && metadata.name === 'tristate-postgres');
const install = (file, ...sets) => structuredClone(objectsOf(render(file, noVolumes, ...sets)));
const podOf = (ordinal, status) => ({
  kind: 'Pod',
  metadata: { name: `tristate-postgres-${ordinal}` },
  status,
});

function upgrade(installed, file, ...sets) {
  const copy = new ChartCopy();
  copy.install(...installed);
  const options = ['--values', path.join(chartFolder, file), ...sets.flatMap((set) => ['--set-json', set])];
  const { output, errors } = copy.templateOf('tristate', '--is-upgrade', ...options);
  copy.remove();
  return { errors, servers: serversOf(objectsOf(output))?.spec };
}

describe('the upgrade from 0.9.0', () => {
  const released = unpackReleasedChart();
  const installReleased = (file, ...sets) => {
    const options = ['--values', path.join(released, file), ...sets.flatMap((set) => ['--set-json', set])];
    return objectsOf(helm('template', 'tristate', released, '--namespace', 'shop', ...options).output);
  };

  it.each([
    [single, []],
    ['ci/minimal-values.yaml', []],
    [apart, ['secrets.existingKeys="keys"']],
  ])('leaves the pod of a single server without a volume as it is: %s %j', (file, sets) => {
    const installed = installReleased(file, noVolumes, ...sets);
    const { errors, servers } = upgrade(installed, file, ...sets);
    expect(errors).toBe('');
    expect(servers.template).toEqual(serversOf(installed).spec.template);
  });

  it.each([
    [single, []],
    [replicated, [noVolumes]],
  ])('gives the new script to servers whose data outlives a pod: %s %j', (file, sets) => {
    const installed = installReleased(file, ...sets);
    const { servers } = upgrade(installed, file);
    expect(servers.template.metadata.annotations).not.toEqual(
      serversOf(installed).spec.template.metadata.annotations,
    );
    expect(servers.updateStrategy).toBeUndefined();
  });
});

describe('an upgrade without volumes', () => {
  it.each([
    ['spec.affinity', [single], [apart]],
    ['containers[postgres].image', [apart], [apart, 'images.postgres="postgres:18.1"']],
    ['containers[postgres].args[11]', [apart], [apart, 'postgres.sharedBuffersMb=64']],
    ['resources.limits.cpu', [apart, 'machines.cpu=1'], [apart]],
    ['resources.limits.memory', [apart], [apart, 'resources.postgres.limits.memory="1Gi"']],
    ['spec.nodeSelector', [apart, 'pods.nodeSelector={"disk":"ssd"}'], [apart]],
    ['volumes[database].secret.secretName', [apart], [apart, 'secrets.existingDatabase="own"']],
    ['the number of servers', [replicated], [apart]],
    ['the number of servers', [apart], [replicated]],
  ])('is refused if it changes %s, and with it the only pod: %j to %j', (field, from, to) => {
    const { errors } = upgrade(install(...from), ...to);
    for (const part of ['would replace the pod tristate-postgres-1', field, move])
      expect(errors).toContain(part);
  });

  it.each([
    ['would rename the StatefulSet', ['fullnameOverride="other"']],
    [
      'would remove PostgreSQL clusters',
      ['postgres.enabled=false', 'postgres.external.host="db"', 'secrets.existingDatabase="own"'],
    ],
  ])('is refused if it %s', (reason, sets) => {
    expect(upgrade(install(apart), apart, ...sets).errors).toContain(reason);
  });

  it("takes the API server's defaults and its form of quantities for no change", () => {
    const sets = ['machines.cpu=2', 'resources.postgres.limits.memory="1024Mi"'];
    const installed = install(apart, ...sets);
    const { metadata, spec } = serversOf(installed).spec.template;
    const [container] = spec.containers;
    Object.assign(metadata, { creationTimestamp: null });
    Object.assign(spec, { dnsPolicy: 'ClusterFirst', restartPolicy: 'Always' });
    Object.assign(container.resources.limits, { cpu: '2', memory: '1Gi' });
    Object.assign(container.readinessProbe, { successThreshold: 1 });
    Object.assign(container.ports[0], { protocol: 'TCP' });
    delete container.env.find(({ name }) => name === 'MEMBERS').value;
    expect(upgrade(installed, 'stages/04-load-balancer.yaml', ...sets).errors).toBe('');
  });

  it('may correct a pod that has never run', () => {
    const installed = [...install(apart, 'images.postgres="mistake"'), podOf(1, { phase: 'Pending' })];
    const { errors, servers } = upgrade(installed, apart);
    expect([errors, servers.updateStrategy]).toEqual(['', undefined]);
  });

  it.each([
    [3, expect.stringContaining('would end the pod tristate-postgres-3')],
    [1, ''],
  ])('of replicas, of which only server %i is ready, does not begin with that server', (ordinal, errors) => {
    const installed = [
      ...install(replicated),
      podOf(ordinal, { conditions: [{ type: 'Ready', status: 'True' }] }),
    ];
    serversOf(installed).status = { readyReplicas: 1 };
    expect(upgrade(installed, replicated, 'postgres.sharedBuffersMb=64').errors).toEqual(errors);
  });

  it('moves the release onto volumes once its StatefulSets are deleted', () => {
    const left = install(single).filter(({ kind }) => kind !== 'StatefulSet');
    const { errors, servers } = upgrade(left, single, 'persistence.enabled=true');
    expect([errors, servers.volumeClaimTemplates.length, servers.updateStrategy]).toEqual(['', 1, undefined]);
  });
});

it('Kubernetes itself keeps the only pod, for a rollback and for tools that cannot see the cluster', () => {
  expect(serversOf(install(single)).spec.updateStrategy.rollingUpdate).toEqual({ partition: 1 });
});
