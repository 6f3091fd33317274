import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { serverName } from '#contract/database/cluster-names.js';
import type { Declarations } from '#contract/declarations.js';
import { planShop, portsNeeded, type ShopPlan } from '#launcher/plan/plan.js';
import { planServer } from '#launcher/postgres/server.js';
import { planService } from '#launcher/servers/services.js';
import { openStateFolder } from '#launcher/state/state-folder.js';
import { storeUrls } from '#launcher/servers/store.js';
import { defaultStage, mergeValues, readValues, type Values } from '#launcher/plan/topology.js';
import { mappingOf, type Mapping } from '#launcher/plan/values/mapping.js';
import { declarations } from '#service-kit/config/environment-values.js';
import { parse } from 'yaml';
import { workloadsOf } from './pods.js';
import { objectsOf, render, type KubernetesObject } from './render.js';
import { chartFolder, root } from './tools.js';
import { newTempFolder } from '../../support/run/temp-folder.js';

/** Process in a common format for machine, pods and containers. */
interface Process {
  readonly service: string;
  readonly declared: Declarations;
  readonly environment: Readonly<Record<string, string>>;
}

interface ComposeService {
  readonly command?: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  readonly profiles?: readonly string[];
  readonly ports?: readonly string[];
  readonly image: string;
  readonly build?: unknown;
  readonly pull_policy?: string;
}

/**
 * The text of docker-compose.yml, in which the variables for the transport, the order retention and the interval of the
 * invariant checks are replaced by their defaults.
 */
const composeText = readFileSync(path.join(root, 'docker-compose.yml'), 'utf8').replaceAll(
  /\$\{TRISTATE_(?:TRANSPORT|ORDER_RETENTION|INVARIANTS_INTERVAL_SECONDS):-(\w+)\}/g,
  '$1',
);

const compose = (
  parse(composeText, { merge: true }) as {
    services: Record<string, ComposeService>;
  }
).services;

/** Stage in the plan of the launcher, and as rendered by the chart. */
interface Stage {
  readonly values: Values;
  readonly plan: ShopPlan;
  readonly objects: readonly KubernetesObject[];
}

/** @param changes values by their path */
function readStage(stage: number, overlay: string | undefined, changes: Mapping = {}): Stage {
  const values = Object.entries(changes).reduce<Mapping>(
    (merged, [key, value]) => mergeValues(merged, mappingOf(key, value)),
    { ...readValues(chartFolder, stage) },
  ) as unknown as Values;
  const sets = Object.entries(changes).map(([key, value]) => `${key}=${JSON.stringify(value)}`);
  const others = Array.from({ length: portsNeeded(values) }, (_, index) => 20_000 + index);
  return {
    values,
    plan: planShop(values, { frontDoor: 8080, others }),
    objects: objectsOf(render(overlay, ...sets)),
  };
}

/** The launcher creates the files of the passwords in it. */
const state = openStateFolder(newTempFolder());

const theDefault = readStage(defaultStage, undefined);
const { objects, values, plan } = theDefault;

/** Of no pod or container, or of no local process. The image itself sets the path and the options of glibc. */
const localOnly = [
  // Only the launcher changes the modes during `evolve`.
  'TRISTATE_EVOLVE_RECORD',
  'PATH',
  'HOME',
  'GLIBC_TUNABLES',
  'TRISTATE_CODE_CACHE',
  'TRISTATE_STATE_ID',
  'TRISTATE_PASSWORD_COST',
  // In pods and containers, only inventory has it. security.test.ts and compose-file.test.ts check that.
  'TRISTATE_REDIS_PASSWORD_FILE',
];
const podOnly = [
  // Only pods share a node's CPU by their small requests. The golden files have the value.
  'TRISTATE_NODE_PATIENCE',
  'TRISTATE_MAX_TURN_WAIT_SECONDS',
  // The launcher writes the mode into the record itself.
  'TRISTATE_DATABASE_SYNCHRONOUS',
  'POD_INDEX',
  'POD_NAME',
  'POD_IP',
  'TRISTATE_ADVERTISED_HOST',
];
/** Locations of files and servers, which differ between the three. Only their content is compared. */
const places = [
  'TRISTATE_SECRETS_DIR',
  'TRISTATE_DATABASE_PASSWORD_FILE',
  'TRISTATE_STORE_PASSWORD_FILE',
  'TRISTATE_CLUSTER_RECORD',
];

function comparable(service: string, environment: Readonly<Record<string, string>>): Process {
  const entries = Object.entries(environment)
    .filter(([name]) => ![...localOnly, ...podOnly, 'TRISTATE_SERVICES'].includes(name))
    .map(([name, value]): [string, string] => [
      name,
      places.includes(name) ? 'PLACE' : withoutAddresses(inOrder(name, value)),
    ])
    .sort(([left], [right]) => left.localeCompare(right));
  const declared = declarations.parse(environment['TRISTATE_SERVICES']);
  return { service, declared, environment: { ...Object.fromEntries(entries), TRISTATE_NAME: service } };
}

/**
 * The control plane reports these instances. The chart therefore names one of each service, so that an additional
 * instance does not restart all pods.
 */
const reportedInstances = /((?:order|inventory|account|search)=ADDRESS)(?:,ADDRESS)+/g;

/** Sorts the lists of clusters, whose order has no meaning. */
function inOrder(name: string, value: string): string {
  if (name.endsWith('_MEMBERS')) return value.split(',').sort().join(',');
  if (name !== 'TRISTATE_DATABASE_SERVERS') return value;
  return Object.entries(JSON.parse(value) as Record<string, object>)
    .map(([database, servers]) => `${database}: ${Object.entries(servers).sort().join(' ')}`)
    .join(';');
}

/** Addresses become ADDRESS, so that only their number and their service are compared. */
function withoutAddresses(value: string): string {
  if (value.startsWith('{') && value.includes('"processes"')) {
    const topology = JSON.parse(value) as {
      stage: number;
      processes: { name: string; service: string; grpcAddress?: string }[];
    };
    const processes = topology.processes.map(
      ({ name, service, grpcAddress }) => `${name} ${service} ${grpcAddress === undefined ? '' : 'grpc'}`,
    );
    return JSON.stringify({ stage: topology.stage, processes: processes.sort() });
  }
  return value
    .split(';')
    .sort()
    .join(';')
    .replace(/(\$\(POD_IP\)|[\w.-]+):\d{4,5}/g, 'ADDRESS')
    .replace(reportedInstances, '$1');
}

function localProcesses({ values, plan }: Stage): Process[] {
  const context = {
    state,
    values,
    services: plan.services,
    url: 'http://localhost:8080',
    clusters: plan.clusters,
    redisPort: plan.redisPort,
    storeUrls: storeUrls(values, plan.store),
    consoleUrl: undefined,
  };
  return plan.services.map((service) =>
    comparable(service.service, planService(service, context).environment),
  );
}

function chartProcesses({ values, objects }: Stage): Process[] {
  return workloadsOf(objects)
    .map((workload) => ({ ...workload, component: workload.component.replace(/-canary$/, '') }))
    .filter(({ component }) => component in values.services)
    .flatMap(({ component, replicas, pod }) => {
      const environment = Object.fromEntries(
        (pod.containers[0]?.env ?? []).map(({ name, value = '' }) => [name, value]),
      );
      return Array.from({ length: replicas }, () => comparable(component, environment));
    });
}

function composeProcesses(): Process[] {
  return Object.values(compose)
    .filter(({ environment }) => environment?.['TRISTATE_SERVICE'] !== undefined)
    .map(({ environment = {} }) =>
      comparable(environment['TRISTATE_SERVICE'] ?? '', asByDefault(environment)),
    );
}

/** Without the variables that are empty unless the user sets them. */
function asByDefault(environment: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(Object.entries(environment).filter(([, value]) => !/^\$\{\w+:-\}$/.test(value)));
}

function sorted(processes: readonly Process[]): Process[] {
  return [...processes].sort((left, right) => left.service.localeCompare(right.service));
}

/** Files beside the script of the database servers. */
function listedDatabases({ objects }: Stage, servers = 'postgres'): string[] | undefined {
  const files = objects.find(
    ({ kind, metadata }) => kind === 'ConfigMap' && metadata.name === `tristate-${servers}`,
  );
  return files?.data?.['databases']?.split(' ');
}

/** The three descriptions of the default topology: charts/tristate, docker-compose.yml and the launcher's plan. */
describe('the default topology', () => {
  const local = sorted(localProcesses(theDefault));

  it('is the same in the chart and on one machine', () => {
    expect(sorted(chartProcesses(theDefault))).toEqual(local);
  });

  it('is the same in the compose file and on one machine', () => {
    expect(sorted(composeProcesses())).toEqual(local);
  });

  it('has the same number of database servers and caches in all three', () => {
    const inCompose = (image: RegExp): number =>
      Object.values(compose).filter((service) => image.test(service.image)).length;
    const inChart = (component: string): number =>
      workloadsOf(objects).find((workload) => workload.component === component)?.replicas ?? 0;
    expect([inCompose(/\bpostgres:/), inCompose(/\bredis:/)]).toEqual([plan.members.length, 1]);
    const storeMembers = Object.keys(compose).filter((name) => name.startsWith('store-'));
    expect([storeMembers.length, inChart('store')]).toEqual([plan.store.length, plan.store.length]);
    expect([inChart('postgres'), inChart('redis')]).toEqual([plan.members.length, 1]);
  });

  it('runs PostgreSQL with the same settings in all three', () => {
    const folders = { user: undefined, dataFolder: '/d', postgres: { folder: '/p', major: 18 } };
    const { maxPreparedTransactions, sharedBuffersMb } = values.postgres;
    const server = { maxConnections: 300, maxPreparedTransactions, sharedBuffersMb, alone: false };
    const { args } = planServer(folders, { ...server, name: 'postgres-1', member: 'postgres-1', port: 5432 });
    const placed =
      /^(port|listen_addresses|unix_socket_directories|recovery_init_sync_method|dynamic_shared_memory_type)=/;
    // Only the launcher copies by logical replication.
    const ofEvolve = /^(wal_level|max_\w*(wal|replication|worker_processes|subscription)\w*)=/;
    const settings = (list: readonly string[]): string[] =>
      list.filter((argument) => /^\w+=/.test(argument) && !placed.test(argument) && !ofEvolve.test(argument));
    const chart = workloadsOf(objects).find(({ component }) => component === 'postgres')?.pod.containers[0]
      ?.args;
    expect(settings(chart ?? [])).toEqual(settings(args));
    expect(settings(compose['postgres-1']?.command ?? [])).toEqual(settings(args));
  });

  it('has the same databases in all three', () => {
    const inCompose = readFileSync(path.join(root, 'deploy/postgres/databases'), 'utf8');
    expect(listedDatabases(theDefault)?.sort()).toEqual([...plan.databases].sort());
    expect(inCompose.trim().split(' ').sort()).toEqual([...plan.databases].sort());
  });

  it('uses the same ports in containers and in the chart', () => {
    const chart = workloadsOf(objects).flatMap(({ component, pod }) =>
      component in values.services
        ? pod.containers.flatMap(({ ports = [] }) => ports.map((port) => port.containerPort))
        : [],
    );
    expect([...new Set(chart)].sort()).toEqual([8080, 9090]);
    const addresses = Object.values(compose).flatMap(({ environment = {} }) =>
      environment['TRISTATE_SERVICE'] === undefined
        ? []
        : [
            environment['TRISTATE_HTTP_ADDRESS']?.split(':')[1],
            environment['TRISTATE_CALL_ADDRESS']?.split(':')[1],
          ],
    );
    expect([...new Set(addresses)].sort()).toEqual(['8080', '9090']);
  });

  it('is accessible only through the front door and the console, and only from this machine', () => {
    const published = Object.entries(compose).filter(
      ([, { ports, profiles }]) => ports !== undefined && profiles === undefined,
    );
    expect(published.map(([name]) => name)).toEqual(['nginx', 'console']);
    for (const { ports = [] } of Object.values(compose))
      for (const port of ports) expect(port).toMatch(/^127\.0\.0\.1:/);
  });
});

describe('the topology with a database for each context', () => {
  const stage = readStage(8, 'stages/08-database-split.yaml');

  it('is the same in the chart and on one machine', () => {
    expect(sorted(chartProcesses(stage))).toEqual(sorted(localProcesses(stage)));
  });

  it('creates its databases, and gives each instance only the passwords that it needs', () => {
    const workloads = workloadsOf(stage.objects);
    expect(listedDatabases(stage)).toEqual(stage.plan.databases);
    const volumes = workloads.find(({ component }) => component === 'monolith')?.pod.volumes;
    const passwords = stage.plan.databases.map((name) => `${name}.password`);
    expect(volumes).toContainEqual({
      name: 'database',
      secret: expect.objectContaining({ items: passwords.map((file) => ({ key: file, path: file })) }),
    });
    const secret = stage.objects.find(({ metadata }) => metadata.name === 'tristate-database');
    expect(Object.keys(secret?.data ?? {})).toEqual(expect.arrayContaining(passwords));
  });
});

const replicated = { 'postgres.layout': 'separate' };
const withoutReplicas = { ...replicated, 'postgres.replicas': 0, 'services.database-failover.replicas': 0 };

describe.each([
  ['stage 8', 8, 'stages/08-database-split.yaml', replicated],
  ['stage 9 without replicas', 9, 'stages/09-application-split.yaml', withoutReplicas],
  ['stage 10', 10, undefined, replicated],
])('the topology with a cluster for each database at %s', (_, number, overlay, changes) => {
  const stage = readStage(number, overlay, changes);

  it('is the same in the chart and on one machine', () => {
    expect(sorted(chartProcesses(stage))).toEqual(sorted(localProcesses(stage)));
  });

  it('has the same clusters, servers and databases in both', () => {
    const inChart = workloadsOf(stage.objects)
      .filter(({ component }) => component.endsWith('postgres'))
      .map(({ component, replicas }) => [component, replicas, listedDatabases(stage, component)]);
    const local = stage.plan.clusters.map(({ name, members, databases }) => [
      serverName(name),
      Math.max(members.length, 1),
      databases,
    ]);
    expect(local).toHaveLength(4);
    expect(inChart.sort()).toEqual(local.sort());
  });
});

it('Compose builds the image once, and never tries to pull it', () => {
  const own = Object.entries(compose).filter(([, { image }]) => image.startsWith('tristate:'));
  expect(own.filter(([, { build }]) => build !== undefined).map(([name]) => name)).toEqual(['secrets']);
  expect(own.filter(([, service]) => service.pull_policy !== 'never')).toEqual([]);
});

it.each([
  [9, 'stages/09-application-split.yaml'],
  [10, undefined],
])('stage %i has the same canaries in the chart and on one machine', (number, overlay) => {
  const stage = readStage(number, overlay, {
    'services.account.canary': { program: 'examples/releases/wrong', replicas: 2, percent: 25 },
    'services.order.program': 'examples/releases/failing',
  });
  const asText = (processes: readonly Process[]) => processes.map((one) => JSON.stringify(one)).sort();
  expect(asText(chartProcesses(stage))).toEqual(asText(localProcesses(stage)));
});
