import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { declarationsSchema } from '#contract/declarations.js';
import { checkDatabases } from '#launcher/servers/existing-data.js';
import { frontDoorOf } from '#launcher/servers/local-front-door.js';
import { ownSettings } from '#launcher/plan/own-settings.js';
import { planStage } from '#launcher/plan/plan-stage.js';
import { shopValues } from '#launcher/servers/shop-values.js';
import { chooseValues } from '#launcher/plan/topology.js';
import { declarationsOf } from '#launcher/plan/values/declared-services.js';
import type { Mapping } from '#launcher/plan/values/mapping.js';
import { renderFrontDoor } from '#nginx/front-door.js';
import { arrange } from '#rendering/architecture/parts.js';
import { callersOf } from '#contract/permissions.js';
import { workloadsOf } from './pods.js';
import { objectsOf, template } from './render.js';
import { chartFolder, root } from './tools.js';

const giftCards = {
  program: 'examples/gift-cards',
  replicas: 2,
  database: 'gifts',
  routes: ['/api/gift-cards', '/api/orders/gifts'],
  calls: ['inventory'],
  participant: true,
  orderBranch: 'redeem',
  orderBranchPosition: -2,
};

const own = (services: Mapping) => ({ values: { services }, sources: ['own.yaml'], notices: [] });
const locally = (services: Mapping, stage = 10) => chooseValues(chartFolder, { stage, own: own(services) });
const byHelm = (services: Mapping, file?: string) =>
  template(
    file,
    ...Object.entries(services).map(([name, entry]) => `services.${name}=${JSON.stringify(entry)}`),
  );

describe('one entry of services', () => {
  const { values, notices } = locally({ 'gift-cards': giftCards });
  const declared = declarationsOf(values);

  it('gives a shop on one machine processes, a database and a place in the picture', () => {
    const plan = planStage(values);
    expect(notices).toEqual([]);
    const earlier = plan.databases.filter((name) => name !== 'gifts');
    expect(checkDatabases(values, plan.databases, earlier)).toEqual([]);
    expect(plan.nodes.filter(({ service }) => service === 'gift-cards')).toMatchObject([
      { name: 'gift-cards-1', databases: ['gifts'] },
      { name: 'gift-cards-2', databases: ['gifts'] },
    ]);
    const level = arrange(plan, 'visitors').levels[2]?.map(({ service }) => service);
    expect(level).toEqual(['account', 'order', 'inventory', 'search', 'gift-cards']);
  });

  it('gives nginx its routes, each before those that contain it', () => {
    const server = [{ address: '127.0.0.1:5001', weight: 100 }];
    const upstreams = new Map(['order', 'gift-cards'].map((service) => [service, server]));
    const text = renderFrontDoor({ listen: '8080', upstreams, ...frontDoorOf(values) });
    const locations = [...text.matchAll(/location ~ "(.+)" \{\s+proxy_pass http:\/\/(.+);/g)];
    const upstreamOf = (path: string) =>
      locations.find(([, pattern = '']) => new RegExp(pattern).test(path))?.[2];
    const paths = ['/api/gift-cards/1', '/api/gift-cardsx', '/api/orders/gifts', '/api/orders/1'];
    expect(paths.map(upstreamOf)).toEqual(['gift-cards', undefined, 'gift-cards', 'order']);
  });

  it('may call what it declares, and nothing else', () => {
    expect(callersOf('/tristate.inventory.v1.Inventory/Quote', declared)).toEqual(['gift-cards', 'order']);
    expect(callersOf('/tristate.membership.v1.Membership/Heartbeat', declared)).toContain('gift-cards');
    expect(callersOf('/tristate.coordinator.v1.Coordinator/Execute', declared)).toEqual(['account', 'order']);
    expect(callersOf('/tristate.participant.v1.Participant/Exchange', declared)).toEqual(['coordinator']);
    expect(callersOf('/tristate.membership.v1.Membership/Heartbeat')).not.toContain('gift-cards');
    expect(callersOf('/tristate.gift_cards.v1.Cards/Read', declared)).toEqual([]);
  });

  it('gives a cluster its pods, keys, database and network policies', () => {
    const { output, errors } = byHelm({ 'gift-cards': { ...giftCards, image: 'gifts:1' } });
    expect(errors).toBe('');
    const objects = objectsOf(output);
    const named = (kind: string, name: string) =>
      objects.find((one) => one.kind === kind && one.metadata.name === `tristate-${name}`);
    const workloads = workloadsOf(objects);
    expect(workloads.find(({ component }) => component === 'gift-cards')).toMatchObject({
      replicas: 2,
      pod: {
        containers: [
          { image: 'gifts:1', args: expect.arrayContaining(['dist/bundle/services/gift-cards/main.js']) },
        ],
      },
    });
    expect(named('Secret', 'keys')?.data).toHaveProperty(['gift-cards.service-key']);
    expect(named('Secret', 'database')?.data).toHaveProperty(['gifts.password']);
    expect(named('ConfigMap', 'postgres')?.data?.['databases']).toContain('gifts');
    for (const policy of ['services', 'front-door'])
      expect(JSON.stringify(named('NetworkPolicy', policy))).toContain('gift-cards');
    for (const name of ['order', 'coordinator', 'control-plane', 'front-door']) {
      const variables = workloads
        .find(({ component }) => component === name)
        ?.pod.containers.flatMap(({ env = [] }) => env);
      const text = variables?.find((variable) => variable.name === 'TRISTATE_SERVICES')?.value ?? '';
      expect(declarationsSchema.parse(JSON.parse(text))).toEqual(declared);
    }
  });

  it('is admitted by the network policies of the services that it calls, and of no others', () => {
    const objects = objectsOf(byHelm({ 'gift-cards': giftCards }).output);
    const admitted = (callee: string): string[] => {
      const policy = objects.find(({ metadata }) => metadata.name === `tristate-calls-to-${callee}`);
      return JSON.parse(/"values":(\[.*?\])/.exec(JSON.stringify(policy?.spec?.['ingress']))?.[1] ?? '[]');
    };
    expect(admitted('inventory')).toEqual([
      'control-plane',
      'coordinator',
      'gift-cards',
      'gift-cards-canary',
      'order',
      'order-canary',
    ]);
    expect(admitted('account')).toEqual(['control-plane', 'coordinator', 'order', 'order-canary']);
    expect(admitted('gift-cards')).toEqual(['control-plane', 'coordinator']);
    expect(admitted('search')).toEqual(['control-plane']);
    for (const [callee, path] of [
      ['coordinator', '/tristate.coordinator.v1.Coordinator/Execute'],
      ['control-plane', '/tristate.membership.v1.Membership/Join'],
      ['database-failover', '/tristate.failover.v1.Failover/Promise'],
    ] as const)
      expect(admitted(callee).filter((name) => !name.endsWith('-canary'))).toEqual(
        [...new Set([...callersOf(path, declared), 'control-plane'])].sort(),
      );
    const shared = objects.find(({ metadata }) => metadata.name === 'tristate-services');
    expect(JSON.stringify(shared)).not.toContain('9090');
  });

  it('is left out with a notice when the running shop changes to a stage without a coordinator', () => {
    const changed = chooseValues(chartFolder, {
      stage: 5,
      own: own({ 'gift-cards': giftCards }),
      stageWins: true,
    });
    expect(changed.notices).toContain('Stage 5 runs without gift-cards.');
    expect(declarationsOf(changed.values)).not.toHaveProperty('gift-cards');
  });
});

describe('the settings of an added service', () => {
  const env = { GREETING: 'costs $(PRICE)', MAX_CENTS: 20_000_000, IS_OPEN: true };
  const services = {
    cats: { program: 'examples/shipping', replicas: 1, env, secretEnv: ['CATS_KEY'], timeoutMs: 60_000 },
  };

  it('reach it on one machine, where a missing secret stops the start', () => {
    expect(() => shopValues({ own: own(services) })).toThrow(
      'services.cats.secretEnv names CATS_KEY: export it',
    );
    process.env['CATS_KEY'] = 'secret';
    try {
      const { values, notices } = shopValues({ own: own(services) });
      expect(notices).toEqual([]);
      expect(declarationsOf(values)['cats']).toEqual({ timeoutMs: 60_000 });
      expect(ownSettings(values.services['cats'])).toEqual({
        ...env,
        MAX_CENTS: '20000000',
        IS_OPEN: 'true',
        CATS_KEY: 'secret',
      });
    } finally {
      delete process.env['CATS_KEY'];
    }
  });

  it('reach only its pods and its canary in a cluster, and replace those of extraEnv', () => {
    const { output, errors } = template(
      undefined,
      `services.cats=${JSON.stringify({ ...services.cats, canary: { image: 'cats:2' } })}`,
      'extraEnv=[{"name":"GREETING","value":"hello"}]',
    );
    expect(errors).toBe('');
    const workloads = workloadsOf(objectsOf(output));
    const variablesOf = (name: string) =>
      workloads.find(({ component }) => component === name)?.pod.containers[0]?.env ?? [];
    const ownOf = (service: string) =>
      variablesOf(service).filter(({ name }) => !/^(TRISTATE|POD|NODE)_/.test(name));
    expect(ownOf('order')).toEqual([{ name: 'GREETING', value: 'hello' }]);
    for (const name of ['cats', 'cats-canary'])
      expect(ownOf(name)).toEqual([
        { name: 'GREETING', value: 'costs $$(PRICE)' },
        { name: 'IS_OPEN', value: 'true' },
        { name: 'MAX_CENTS', value: '20000000' },
        { name: 'CATS_KEY', valueFrom: { secretKeyRef: { name: 'tristate-cats-env', key: 'CATS_KEY' } } },
      ]);
    expect(variablesOf('cats').find(({ name }) => name === 'TRISTATE_SERVICES')?.value).toContain(
      '"timeoutMs":60000',
    );
  });
});

it('the shipping example is one file of values for Helm, and names a program that the build makes', () => {
  const { output, errors } = template('../../examples/shipping/values.yaml');
  expect(errors).toBe('');
  const [container] =
    workloadsOf(objectsOf(output)).find(({ component }) => component === 'shipping')?.pod.containers ?? [];
  expect(existsSync(join(root, container?.args?.at(-1) ?? 'missing'))).toBe(true);
});

describe('a mistake in a declaration', () => {
  it.each([
    [{ calls: ['inventroy'] }, 'calls names inventroy, which is not a service'],
    [{ routes: ['/api/orders'] }, 'both have the route /api/orders'],
    [{ participant: false }, 'has an orderBranch: set services.gift-cards.participant to true'],
    [{ database: undefined }, 'set services.gift-cards.database'],
    [{ database: 'orders' }, 'a participant needs a database of its own'],
    [{ database: 'postgres' }, 'which is reserved'],
    [{ env: { TRISTATE_NAME: 'x' } }, 'TRISTATE_'],
    [{ secretEnv: ['A=B'] }, 'secretEnv'],
    [{ rotues: [] }, 'rotues'],
    [{ routes: ['/api/a; return 200'] }, 'routes'],
    [{ program: undefined }, 'program'],
  ])('%j is named by the launcher and by Helm', (change, complaint) => {
    const services = JSON.parse(JSON.stringify({ 'gift-cards': { ...giftCards, ...change } }));
    expect(() => locally(services)).toThrow(complaint);
    expect(byHelm(services).errors).toContain(complaint);
  });

  it.each(['redis', 'front-door', 'cards-2', 'Cards'])('rejects the name %s', (name) => {
    expect(() => locally({ [name]: giftCards })).toThrow(`unknown key services.${name}`);
    expect(byHelm({ [name]: giftCards }).errors).toContain(name);
  });

  it('does not take a misspelt service for a new one', () => {
    expect(() => locally({ ordr: { replicas: 3 } })).toThrow('services.ordr (did you mean services.order?)');
    expect(byHelm({ ordr: { replicas: 3 } }).errors).toContain("missing property 'program'");
    expect(template(undefined, 'pods.overrides.ordr={}').errors).toContain(
      'pods.overrides.ordr names no workload',
    );
  });

  it('names a participant at a stage without a coordinator', () => {
    const services = { 'gift-cards': giftCards };
    expect(() => locally(services, 9)).toThrow('needs the coordinator');
    expect(byHelm(services, 'stages/09-application-split.yaml').errors).toContain('needs the coordinator');
  });

  it('names a program that does not exist', () => {
    expect(() => shopValues({ own: own({ 'gift-cards': giftCards }) })).toThrow(
      /services.gift-cards.program is examples\/gift-cards, but .* does not exist/,
    );
  });
});
