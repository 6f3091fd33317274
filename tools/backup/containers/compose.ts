import { z } from 'zod';

import { Failure } from '#client/failure.js';
import { ownDatabaseRefusal } from '../backup.js';
import { needsNoGate } from '../running-shop.js';
import { Shell } from '../shell.js';
import { byName, describeServer, type ContainerShop } from './container-shop.js';

const inspectedSchema = z.object({
  Id: z.string(),
  Image: z.string(),
  State: z.object({ Running: z.boolean(), ExitCode: z.int() }),
  Config: z.object({
    Env: z.array(z.string()).nullable(),
    Entrypoint: z.array(z.string()).nullable(),
    Labels: z.record(z.string(), z.string()),
  }),
  NetworkSettings: z.object({
    Ports: z.record(z.string(), z.array(z.object({ HostPort: z.string() })).nullable()).nullable(),
  }),
});

interface Container {
  readonly id: string;
  readonly project: string;
  /** The name of its service in the compose file. */
  readonly name: string;
  readonly image: string;
  readonly isRunning: boolean;
  /** True if its program has ended with an error, and does not run again yet. */
  readonly hasFailed: boolean;
  readonly variable: (name: string) => string | undefined;
  readonly entrypoint: readonly string[];
  readonly publishedPort: string | undefined;
  readonly shell: Shell;
}

export interface ComposeShop extends ContainerShop {
  readonly project: string;
  /** Returns the address of the running shop, and its admin token. */
  readonly findAccess: () => Promise<{ url: string; adminToken: string }>;
}

const docker = new Shell({ name: 'docker', prefix: ['docker'] });
const startAdvice = 'Start the shop with `docker compose up --detach`.';
const isService = ({ variable }: Container): boolean => variable('TRISTATE_STAGE') !== undefined;

/** Asks the engine, so that the command works from any folder, and with any version of Compose. */
async function listContainers(): Promise<Container[]> {
  const ids = await docker.run([
    'ps',
    '--all',
    '--quiet',
    '--filter',
    'label=com.docker.compose.oneoff=False',
  ]);
  if (ids === '') return [];
  const inspected = z
    .array(inspectedSchema)
    .parse(JSON.parse(await docker.run(['inspect', ...ids.split('\n')])));
  return inspected.map(({ Id: id, Image: image, State, Config, NetworkSettings }) => {
    const name = Config.Labels['com.docker.compose.service'] ?? '';
    return {
      id,
      project: Config.Labels['com.docker.compose.project'] ?? '',
      name,
      image,
      isRunning: State.Running,
      hasFailed: State.ExitCode === 1,
      variable: (wanted) => Config.Env?.find((one) => one.startsWith(`${wanted}=`))?.slice(wanted.length + 1),
      entrypoint: Config.Entrypoint ?? [],
      publishedPort: NetworkSettings.Ports?.['8080/tcp']?.[0]?.HostPort,
      shell: new Shell({ name, prefix: ['docker', 'exec', '--interactive', id] }),
    };
  });
}

function chooseProject(all: readonly Container[], asked: string | undefined): string {
  const projects = [...new Set(all.filter(isService).map(({ project }) => project))];
  const chosen = asked ?? (projects.length === 1 ? projects[0] : undefined);
  if (chosen !== undefined && projects.includes(chosen)) return chosen;
  if (projects.length === 0) throw new Failure(`No shop runs under Compose. ${startAdvice}`);
  throw new Failure(`Choose the shop's project with --project: ${projects.join(', ')}.`);
}

/** The files stay on each volume, in a folder `former-store-…`. */
async function emptyDamagedStore(project: string): Promise<boolean> {
  const members = (await listContainers()).filter(
    (one) => one.project === project && /^store-\d$/.test(one.name),
  );
  if (members.filter(({ hasFailed }) => hasFailed).length * 2 <= members.length) return false;
  const ids = members.map(({ id }) => id);
  await docker.run(['stop', '-t', '1', ...ids]);
  const script = 'cd /var/lib/tristate && mv store "$(mktemp -d former-store-XXXXXX)"';
  for (const { id, image } of members)
    await docker.run([
      'run',
      '--rm',
      '--network=none',
      '--volumes-from',
      id,
      '--entrypoint=sh',
      image,
      '-c',
      script,
    ]);
  await docker.run(['start', ...ids]);
  return true;
}

/** @param asked the name of Compose's project; by default the only project with a shop */
export async function findComposeShop(asked: string | undefined): Promise<ComposeShop> {
  const all = await listContainers();
  const project = chooseProject(all, asked);
  const own = all.filter((one) => one.project === project);
  const services = own.filter(isService);
  const servers = own.filter(({ variable }) => variable('MEMBER') !== undefined);
  const running = servers.find(({ isRunning }) => isRunning);
  if (servers.length === 0) throw ownDatabaseRefusal();
  if (running === undefined) throw new Failure(`The servers of ${project} are stopped. ${startAdvice}`);
  const readToken = (): Promise<string> => running.shell.run(['cat', '/run/tristate/secrets/admin-token']);
  const restart = async (containers: readonly Container[]): Promise<void> => {
    if (containers.length > 0) await docker.run(['restart', '-t', '1', ...containers.map(({ id }) => id)]);
  };
  return {
    place: 'compose',
    project,
    stage: Number(services[0]?.variable('TRISTATE_STAGE')),
    servers: servers
      .map(({ id, shell, variable, entrypoint, isRunning }) =>
        describeServer({
          name: variable('MEMBER') ?? '',
          shell,
          folder: variable('PGDATA') ?? '',
          script: entrypoint.at(-1) ?? '',
          restart: () => docker.run(['restart', id]),
          start: isRunning ? undefined : () => docker.run(['start', id]),
        }),
      )
      .sort(byName),
    findGates: async () => ({
      adminToken: await readToken(),
      all: services
        .filter(({ isRunning, variable }) => isRunning && !needsNoGate(variable('TRISTATE_SERVICE') ?? ''))
        .map(({ name, shell, variable }) => ({
          name,
          service: variable('TRISTATE_SERVICE') ?? '',
          shell,
          address: `${name}:8080`,
        })),
    }),
    restartServices: async () => {
      await restart(own.filter(({ name }) => name === 'redis'));
      await restart(
        services.filter(
          ({ isRunning, variable }) => !isRunning || variable('TRISTATE_SERVICE') !== 'database-failover',
        ),
      );
    },
    emptyDamagedStore: () => emptyDamagedStore(project),
    findAccess: async () => {
      const port = (await listContainers()).find(
        (one) => one.project === project && one.publishedPort && (one.name === 'nginx' || isService(one)),
      )?.publishedPort;
      if (port === undefined)
        throw new Failure(`The load balancer of ${project} does not run. ${startAdvice}`);
      return { url: `http://127.0.0.1:${port}`, adminToken: await readToken() };
    },
  };
}
